#!/usr/bin/env node
// kubectl runs this file for `kubectl restate-preflight`.
import './restate-preflight.js'
