# Builds earlier releases from their commits, for the drills that run them. Source this file from the root of the
# checkout, after deploy/maven.sh. The results stay in deploy/target/releases for the next run.
# shellcheck shell=bash disable=SC2034,SC2154 # those scripts use the variables, and maven.sh sets maven

previous_release=1e1ebdfe3eecb95b40d58c53494d2109368d4b0e # 2.0.0

# build_release DIRECTORY COMMIT [OPTION...]: builds the release in that directory.
build_release() {
  need_program git git
  if ! git cat-file -e "$2^{commit}" 2>/dev/null; then
    echo "FAILED: the release commit $2 is not in this checkout (expected the full history: git fetch --unshallow)" >&2
    exit 1
  fi
  mkdir -p "$1" deploy/target/releases
  git archive "$2" | tar -x -C "$1"
  "${maven[@]}" -q -f "$1" "${@:3}" package
}

# need_release COMMIT: builds the release's tar file if necessary, and sets released_package to its path.
need_release() {
  local source
  released_package=$PWD/deploy/target/releases/$1.tar.gz
  [ ! -e "$released_package" ] || return 0
  source=$(mktemp -d)
  build_release "$source" "$1" -Dquick -DskipTests
  cp "$source"/deploy/target/bindery-*.tar.gz "$released_package.new"
  mv "$released_package.new" "$released_package"
  rm -rf "$source"
}
