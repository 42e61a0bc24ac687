# Builds an image with restate-preflight from this repository: docker build -t registry.example/restate-preflight:0.3.0 .
FROM node:26-slim AS build
WORKDIR /source
COPY . .
RUN npm ci --ignore-scripts --workspace=packages/cli
RUN cd packages/cli && node esbuild.config.mjs

FROM node:26-slim
WORKDIR /restate-preflight
COPY --from=build /source/packages/cli/package.json /source/packages/cli/oclif.manifest.json ./
COPY --from=build /source/packages/cli/bin bin
COPY --from=build /source/packages/cli/dist dist
# For the history of `serve`. A volume that is mounted here belongs to the user below.
RUN mkdir /history && chown 65534 /history
USER 65534
ENTRYPOINT ["node", "/restate-preflight/bin/restate-preflight.js"]
