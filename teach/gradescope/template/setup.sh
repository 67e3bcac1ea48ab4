#!/usr/bin/env bash
# Installs Node and TypeKV. Gradescope runs this file once, when it builds the image of the autograder.
set -euo pipefail

home=${AUTOGRADER:-/autograder}
version=@NODE_VERSION@
downloads=${NODE_DOWNLOADS:-https://nodejs.org/dist}/v$version

if [ "$(node --version 2>/dev/null)" != "v$version" ]; then
  command -v curl >/dev/null || { apt-get update && apt-get install -y curl ca-certificates; }
  case $(uname -m) in aarch64 | arm64) processor=arm64 ;; *) processor=x64 ;; esac
  archive=node-v$version-linux-$processor.tar.gz
  folder=$(mktemp -d)
  curl -fsSL --retry 5 -o "$folder/$archive" "$downloads/$archive"
  curl -fsSL --retry 5 -o "$folder/sums" "$downloads/SHASUMS256.txt"
  (cd "$folder" && grep " $archive\$" sums | sha256sum --check -)
  mkdir -p "$home/node"
  tar -xzf "$folder/$archive" --strip-components=1 -C "$home/node"
  rm -r "$folder"
  export PATH="$home/node/bin:$PATH"
fi

cd "$home/source"
npm install --omit=dev --no-audit --no-fund
# If TypeKV cannot start, the image is not built. Without this, every submission would fail.
node_modules/.bin/typekv parts
