#!/bin/sh
# Runs each program, and stores what it prints. See README.md.
set -eu
cd "$(dirname "$0")"
build=$(mktemp -d)
trap 'rm -r "$build"' EXIT

node print.ts >recorded/typescript.txt
python3 print.py >recorded/python.txt
go run print.go >recorded/go.txt
java Print.java >recorded/java.txt
rustc --edition 2024 -o "$build/print" print.rs
"$build/print" >recorded/rust.txt
