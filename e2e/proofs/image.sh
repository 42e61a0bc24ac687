#!/usr/bin/env bash
# Builds the image of the Dockerfile and runs it. If the base image cannot be pulled, one with the Node.js and npm of this machine
# takes its place during the test.
#
#   e2e/proofs/image.sh
set -euo pipefail
cd "$(dirname "$0")/../.."

readonly BASE=node:26-slim IMAGE=restate-preflight:proof

# shellcheck disable=SC2086 # One argument for each tool and library.
make_base() {
  root=$(mktemp -d)
  mkdir -p "$root"/tmp "$root"/usr/local/{bin,lib}
  local node libraries tools='/bin/sh /bin/mkdir /bin/chown'
  node=$(node -p process.execPath)
  libraries=$(ldd "$node" $tools | grep -o '/[^ :]*' | grep -F .so | sort -u)
  cp -L --parents $tools /etc/ld.so.cache /etc/ssl/certs/ca-certificates.crt $libraries "$root"
  cp "$node" "$root/usr/local/bin/node"
  cp -r "$(dirname "$(realpath "$(command -v npm)")")/.." "$root/usr/local/lib/npm"
  printf '#!/bin/sh\nexec node /usr/local/lib/npm/bin/npm-cli.js "$@"\n' > "$root/usr/local/bin/npm"
  chmod +x "$root/usr/local/bin/npm"
  tar -C "$root" -c . | docker import -c 'ENV PATH=/usr/local/bin:/bin' \
    -c 'ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt' - "$BASE" > /dev/null
}

clean_up() {
  docker rmi -f "$IMAGE" > /dev/null 2>&1 || true
  if [ -n "$root" ]; then
    docker rmi -f "$BASE" > /dev/null 2>&1 || true
    rm -rf "$root"
  fi
}

root=''
trap clean_up EXIT
if ! docker image inspect "$BASE" > /dev/null 2>&1 && ! timeout 60 docker pull -q "$BASE"; then
  echo "image-proof: $BASE cannot be pulled, so this test uses the Node.js of this machine"
  make_base
fi
docker build --network host -t "$IMAGE" .

# As in docs/examples/recipes. The snapshots are too old for `gate`.
check() {
  docker run --rm --read-only --cap-drop ALL --network none -v "$PWD/packages/cli/test/recorded:/recorded:ro" \
    "$IMAGE" check pre-deploy --from "/recorded/$1.json"
}
check healthy
if check node-killed; then
  echo 'image-proof: the gate passed although a node is down' >&2
  exit 1
fi
# A custom check imports the API, and has no node_modules next to it.
docker run --rm --read-only --network none -v "$PWD/packages/cli/test/recorded:/recorded:ro" -v "$PWD/e2e/fixtures/standalone:/checks:ro" \
  "$IMAGE" check acme --config /checks/restate-preflight.config.yaml --from /recorded/healthy.json --fail-on never | grep 'Only 3 of 5'
# As in docs/how-to/serve.md.
docker run --rm --read-only --volume /history --entrypoint node "$IMAGE" -e "fs.writeFileSync('/history/history.db', '')"
echo 'image-proof: the image works'
