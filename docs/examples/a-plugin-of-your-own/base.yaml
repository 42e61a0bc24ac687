# Settings for all projects that use this package. They import this file.
plugins:
  - 'a-plugin-of-your-own'
