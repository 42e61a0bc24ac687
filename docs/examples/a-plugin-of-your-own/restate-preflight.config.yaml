plugins:
  - ./src/plugin.ts
enforceCustomChecks: all
