#!/usr/bin/env bash
# go-sources.sh <folder>: unpacks Debian 13's sources of the Go products that a release is tested with, and installs nothing.
# <folder>/usr/share/gocode is then a GOPATH.
set -euo pipefail
mkdir -p "$1"/{lists/partial,empty} && cd "$1"

mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -m1 '/debian/$')
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >trixie.list
settings=(Etc::sourcelist="$PWD/trixie.list" Etc::sourceparts="$PWD/empty" State::lists="$PWD/lists" State::status=/dev/null Cache="$PWD/empty")
apart=("${settings[@]/#/-oDir::}")
products=(golang-etcd-server-dev golang-github-nats-io-nats-server-dev golang-github-hashicorp-{raft,memberlist}-dev)

apt-get "${apart[@]}" -qq update
# Two versions of this one are alternatives, and would overwrite each other.
apt-cache "${apart[@]}" depends --recurse --important "${products[@]}" | grep '^golang.*-dev$' | grep -v protobuf-1-3 | sort -u |
  xargs apt-get "${apart[@]}" -qq download
for archive in *.deb; do dpkg -x "$archive" .; done

# Debian leaves the major version out of this path, which the example names.
cd usr/share/gocode/src/github.com/nats-io
mv nats-server v2 && mkdir nats-server && mv v2 nats-server
