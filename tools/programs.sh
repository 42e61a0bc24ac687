#!/usr/bin/env bash
# Installs the programs that some tests need: from Debian, or from conda-forge with micromamba if Debian does not have them.
# Does nothing for those that are installed.
#
#   tools/programs.sh
#
# Exit code: 0 if all are installed, otherwise 1; the last line shows why.
set -euo pipefail

readonly INSTALL_TIMEOUT_S=600
readonly CONDA_FOLDER=/opt/restate-preflight-programs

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
command -v iptables > /dev/null || debian+=(iptables)
{ command -v initdb || compgen -G "/usr/lib/postgresql/*/bin/initdb"; } > /dev/null || debian+=(postgresql)
# For the Kubernetes that runs pods.
command -v containerd > /dev/null || debian+=(containerd runc)
command -v ip > /dev/null || debian+=(iproute2)
command -v busybox > /dev/null || debian+=(busybox-static)
[ -x /usr/lib/cni/bridge ] || debian+=(containernetworking-plugins)
conda=()
for name in actionlint coredns docker-compose helm kube-apiserver kube-controller-manager kube-scheduler kubectl kubelet minio; do
  command -v "$name" > /dev/null || conda+=("$name")
done
missing=("${debian[@]}" "${conda[@]}")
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
    actionlint coredns docker-compose kubernetes-helm kubernetes-server kubernetes-client minio-server > "$log" 2>&1 || fail "micromamba $verb failed: $(tail -n 3 "$log")"
  ln -sf "${conda[@]/#/$CONDA_FOLDER/bin/}" /usr/local/bin/
}

[ ${#debian[@]} -eq 0 ] || install_from_debian
[ ${#conda[@]} -eq 0 ] || install_from_conda_forge
