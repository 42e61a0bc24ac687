#!/usr/bin/env bash
# Installs the programs that some tests need: from Debian, or from conda-forge with micromamba if Debian does not have them.
# Those from conda-forge are pinned, and the npm scripts prefer them to other versions on the path. It installs only what is missing.
#
#   tools/programs.sh
#
# Exit code: 0 if all are installed, otherwise 1; the last line shows why.
set -euo pipefail

readonly INSTALL_TIMEOUT_S=600
readonly CONDA_FOLDER=/opt/restate-preflight-programs
readonly CONDA_PACKAGES=(
  actionlint=1.7.12
  coredns=1.8.4
  docker-compose=5.5.1
  kubernetes-client=1.34.3
  kubernetes-helm=4.2.0
  kubernetes-node=1.34.3
  kubernetes-server=1.34.3
  minio-server=2025.01.20.14.49.07
)

fail() {
  printf 'programs: %s\n' "$*" >&2
  exit 1
}

# The names that `program` in e2e/src searches for.
debian=()
command -v chromium chromium-browser google-chrome > /dev/null || debian+=(chromium fonts-dejavu-core)
command -v etcd > /dev/null || debian+=(etcd-server)
command -v promtool > /dev/null || debian+=(prometheus)
command -v prometheus-alertmanager alertmanager > /dev/null || debian+=(prometheus-alertmanager)
command -v hyperfine > /dev/null || debian+=(hyperfine)
command -v kcat > /dev/null || debian+=(kcat)
command -v nginx > /dev/null || debian+=(nginx)
command -v strace > /dev/null || debian+=(strace)
command -v shellcheck > /dev/null || debian+=(shellcheck)
command -v zsh > /dev/null || debian+=(zsh)
command -v iptables > /dev/null || debian+=(iptables)
{ command -v initdb || compgen -G "/usr/lib/postgresql/*/bin/initdb"; } > /dev/null || debian+=(postgresql)
# For the Kubernetes that runs pods.
command -v containerd > /dev/null || debian+=(containerd runc)
command -v ip > /dev/null || debian+=(iproute2)
command -v busybox > /dev/null || debian+=(busybox-static)
[ -x /usr/lib/cni/bridge ] || debian+=(containernetworking-plugins)
conda=()
for package in "${CONDA_PACKAGES[@]}"; do
  compgen -G "$CONDA_FOLDER/conda-meta/${package/=/-}-*.json" > /dev/null || conda+=("$package")
done
missing=("${debian[@]}" "${conda[@]}")
lacks_compose_plugin() { command -v docker > /dev/null && ! docker compose version > /dev/null 2>&1; }
! lacks_compose_plugin || missing+=('the Compose plugin of docker')
[ ${#missing[@]} -gt 0 ] || exit 0

[ "$(id -u)" -eq 0 ] || fail "run this as root to install ${missing[*]}"
echo "programs: installing ${missing[*]}"
log=$(mktemp "${TMPDIR:-/tmp}/programs.XXXXXX.log")

install_from_debian() {
  command -v apt-get > /dev/null || fail "there is no apt-get; install these programs by hand: ${debian[*]}"
  export DEBIAN_FRONTEND=noninteractive
  timeout "$INSTALL_TIMEOUT_S" apt-get update -q > "$log" 2>&1 || fail "apt-get update failed: $(tail -n 3 "$log")"
  timeout "$INSTALL_TIMEOUT_S" apt-get install -q -y --no-install-recommends "${debian[@]}" >> "$log" 2>&1 ||
    fail "apt-get install failed: $(tail -n 3 "$log")"
}

install_from_conda_forge() {
  command -v micromamba > /dev/null || fail "there is no micromamba; install these programs by hand: ${conda[*]}"
  # `create` would replace the programs that are already there.
  local verb=create
  [ ! -d "$CONDA_FOLDER/conda-meta" ] || verb=install
  timeout "$INSTALL_TIMEOUT_S" micromamba "$verb" -q -y -p "$CONDA_FOLDER" -c conda-forge \
    "${CONDA_PACKAGES[@]}" > "$log" 2>&1 || fail "micromamba $verb failed: $(tail -n 3 "$log")"
  # For tests that are started without an npm script.
  for program in "$CONDA_FOLDER"/bin/*; do
    command -v "${program##*/}" > /dev/null || ln -sf "$program" /usr/local/bin/
  done
}

[ ${#debian[@]} -eq 0 ] || install_from_debian
[ ${#conda[@]} -eq 0 ] || install_from_conda_forge
if lacks_compose_plugin; then
  mkdir -p /usr/local/lib/docker/cli-plugins
  ln -sf "$CONDA_FOLDER/bin/docker-compose" /usr/local/lib/docker/cli-plugins/
fi
