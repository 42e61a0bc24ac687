# Settings for all projects that use this package. They import this file.
plugins:
  - 'a-plugin-of-your-own'
# A high finding of your rules stops the gate.
enforceCustomChecks: all
