# test/generate.ts provides the plugin.
version: v2
inputs:
  - directory: .
    # Only the contract test calls it, without generated code.
    exclude_paths: [proto/grpc]
plugins:
  - local: protoc-gen-ts_proto
    out: src/gen
    include_imports: true
    include_wkt: true
    opt:
      - importSuffix=.ts
      - forceLong=bigint
      - oneof=unions-value
      - enumsAsLiterals=true
      - outputServices=none
      - outputJsonMethods=false
      - outputPartialMethods=false
      - unknownFields=true
      - useOptionals=none
      - esModuleInterop=true
      - noDefaultsForOptionals=false
      - annotateFilesWithVersion=false
      - removeEnumPrefix=false
      - useDate=false
      - comments=false
      - snakeToCamel=true
