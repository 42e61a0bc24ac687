plugins:
  - ./src/plugin.ts
enforceCustomChecks: true
