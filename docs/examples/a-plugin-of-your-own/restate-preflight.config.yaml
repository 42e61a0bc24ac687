plugins:
  - ./src/plugin.ts
