# Functions shared by the scripts in this directory. Source this file from the root of the checkout.

# A build is too short to benefit from Java's optimizing JIT compiler and from G1. Disabling them halves the CPU time.
export MAVEN_OPTS=${MAVEN_OPTS:--XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms1g -XX:+UseTransparentHugePages -Xlog:pagesize=off}

# need_program COMMAND PACKAGE: installs the Debian package if the command is missing.
need_program() {
  command -v "$1" >/dev/null || need_package "$2" "$1"
}

# update_packages: updates apt's package lists, at most once per run.
are_packages_updated=
update_packages() {
  [ -n "$are_packages_updated" ] || { apt-get update && are_packages_updated=yes; }
}

# need_package PACKAGE [WHAT]: installs a Debian package, or exits with an error that names WHAT as missing.
need_package() {
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "Error: ${2:-$1} is missing (expected: apt-get install $1, as root, on Debian)" >&2
    exit 1
  fi
  echo "installing $1 ..." >&2
  local said
  said=$(mktemp)
  if ! { update_packages && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "$1"; } \
      >"$said" 2>&1; then
    tail -5 "$said" >&2
    rm -f "$said"
    echo "Error: cannot install $1 (see the output above)" >&2
    exit 1
  fi
  rm -f "$said"
}

# need_jdk: installs a JDK if there is none, checks that its version is 17 or later, and exports JAVA_HOME.
need_jdk() {
  if [ -z "${JAVA_HOME:-}" ]; then
    need_program javac default-jdk-headless
    JAVA_HOME=$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")
  fi
  export JAVA_HOME
  local version
  version=$(jdk_version "$JAVA_HOME")
  if [ "${version:-0}" -lt 17 ]; then
    echo "Error: $JAVA_HOME is ${version:+JDK }${version:-no JDK} (expected JDK 17 or later: apt-get install default-jdk-headless, or set JAVA_HOME)" >&2
    exit 1
  fi
  # Maven's own libraries would cause warnings at each start.
  if [ "$version" -ge 24 ]; then
    MAVEN_OPTS="$MAVEN_OPTS --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
  fi
}

# jdk_version DIRECTORY: prints the major version of the JDK there, or nothing if there is none.
jdk_version() {
  [ ! -x "$1/bin/javac" ] || "$1/bin/javac" -version 2>&1 | sed -nE 's/^javac (1\.)?([0-9]+).*/\2/p'
}

# newer_jdk: prints the directory of the newest installed JDK, if that is newer than JAVA_HOME.
newer_jdk() {
  local home version newest= highest
  highest=$(jdk_version "$JAVA_HOME")
  for home in /usr/lib/jvm/*; do
    version=$(jdk_version "$home")
    if [ "${version:-0}" -gt "$highest" ]; then
      newest=$home
      highest=$version
    fi
  done
  echo "$newest"
}

# need_faults: checks for root and installs the tools that the fault injection tests need.
need_faults() {
  if [ "$(id -u)" != 0 ]; then
    echo "Error: not running as root (expected root: some tests create temporary network namespaces and mounts)" >&2
    exit 1
  fi
  need_program ip iproute2
  need_program tc iproute2
  need_program mkfs.ext4 e2fsprogs
  need_program faketime faketime
}

# need_machines: creates the roots of Debian 12 and 13 for the containers in which the tests install the Debian package.
# The containers cannot reach a mirror, so each root has every package that the guide needs.
need_machines() {
  local suite root
  local packages=systemd,systemd-sysv,dbus,adduser,iproute2,procps,curl,man-db,openssh-server,default-jre-headless,kea-dhcp6-server
  for suite in bookworm trixie; do
    root=${MACHINE_ROOTS:-/var/cache/bindery/machines}/$suite
    [ "$(cat "$root.packages" 2>/dev/null)" = "$packages" ] && continue
    need_program debootstrap debootstrap
    rm -rf --one-file-system "$root"
    mkdir -p "$root"
    # debootstrap cannot resolve Ansible's dependencies.
    if ! { unshare --mount debootstrap --variant=minbase --include="$packages" "$suite" "$root" "$(debian_mirror)" &&
      chroot "$root" apt-get install -y --no-install-recommends ansible-core; } >"$root.log" 2>&1; then
      tail -5 "$root.log" >&2
      echo "Error: cannot create a root of Debian $suite (expected a Debian mirror that has it)" >&2
      exit 1
    fi
    echo "$packages" >"$root.packages"
  done
}

# need_guest_kernel: installs User-Mode Linux, which has VRF, VLAN and MPLS support, and modprobe for its modules.
need_guest_kernel() {
  need_program linux.uml user-mode-linux
  need_program modprobe kmod
}

# need_routing_programs: installs pppd, BIRD and FRR. The tests run their own daemons, so newly installed services are turned off.
need_routing_programs() {
  need_program pppd ppp
  # systemctl fails on a machine without systemd.
  command -v bird >/dev/null || { need_package bird2; systemctl disable --now bird 2>/dev/null || true; }
  command -v vtysh >/dev/null || { need_package frr; systemctl disable --now frr 2>/dev/null || true; }
}

# need_python_grpc: installs gRPC for Debian's Python, and protoc to generate the message classes.
need_python_grpc() {
  need_program /usr/bin/python3 python3
  need_program protoc protobuf-compiler
  /usr/bin/python3 -c 'import grpc, google.protobuf' 2>/dev/null && return
  need_package python3-grpcio
  if ! /usr/bin/python3 -c 'import grpc, google.protobuf'; then
    echo "Error: /usr/bin/python3 cannot import grpc (expected: apt-get install python3-grpcio)" >&2
    exit 1
  fi
}

# need_linters: provides the linters of deploy/lint/run. Debian 12 has no ruff, and its ESLint is too old for the console.
linters=${LINTERS_ROOT:-/var/cache/bindery/linters}
eslint=$linters/eslint-9.39.1
need_linters() {
  need_program shellcheck shellcheck
  need_program mypy mypy
  need_program npm npm
  [ -x "$linters/ruff/usr/bin/ruff" ] && [ -x "$eslint/node_modules/.bin/eslint" ] && return
  mkdir -p "$eslint"
  rm -rf "$linters/ruff"
  if ! { unpack_of sid "$linters/ruff" ruff \
      && npm install --prefix "$eslint" --ignore-scripts --no-audit "eslint@${eslint##*-}" globals@16.5.0; } >"$linters.log" 2>&1; then
    tail -5 "$linters.log" >&2
    echo "Error: cannot install ruff and ESLint (see the output above; expected root, a Debian mirror and the npm registry)" >&2
    exit 1
  fi
}

# need_alertmanager: installs Alertmanager. The tests run their own on loopback, so a newly installed service is turned off.
need_alertmanager() {
  command -v prometheus-alertmanager >/dev/null && return
  need_package prometheus-alertmanager
  # These fail on a machine without systemd.
  systemctl disable prometheus-alertmanager 2>/dev/null || true
  systemctl stop prometheus-alertmanager 2>/dev/null || true
}

# need_kea: installs the Kea DHCPv6 server and its hook libraries.
need_kea() {
  need_program kea-dhcp6 kea-dhcp6-server
}

# need_kea_databases: installs the lease databases, and the schemas of this machine's Kea.
need_kea_databases() {
  need_program kea-admin kea-admin
  compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || need_package postgresql
  need_program mariadbd mariadb-server-core
  need_program mariadb mariadb-client-core
}

# need_dhcpd: unpacks Debian's ISC dhcpd, dhcrelay and dhclient for the tests. They are not installed, because the packages
# would start services.
need_dhcpd() {
  local root=${DHCPD_ROOT:-/var/cache/bindery/dhcpd}
  need_unpacked dhcpd isc-dhcp-server "$root"
  need_unpacked dhcrelay isc-dhcp-relay "$root"
  need_unpacked dhclient isc-dhcp-client "$root"
}

# need_nginx: unpacks Debian's nginx. The installed package would start a web server.
need_nginx() {
  need_unpacked nginx nginx "${NGINX_ROOT:-/var/cache/bindery/nginx}"
}

# need_unpacked PROGRAM PACKAGE ROOT: unpacks a Debian package to ROOT if its program is missing.
need_unpacked() {
  local root=$3
  [ -x "$root/usr/sbin/$1" ] || [ -x "$root/sbin/$1" ] && return
  mkdir -p "$root"
  if ! { update_packages && (cd "$root" && apt-get download "$2" && dpkg-deb -x "$2"_*.deb .); } >"$root.log" 2>&1; then
    tail -5 "$root.log" >&2
    echo "Error: cannot unpack $1 (see the output above; expected: Debian's $2, or $root/usr/sbin/$1)" >&2
    exit 1
  fi
}

# need_kea_of SUITE: provides the Kea of that Debian suite in a directory to chroot to, and prints its version. This is the
# machine's own Kea if the machine runs that suite. Otherwise Kea is unpacked with its libraries (24 MB at most, and 11 MB for
# the suite's index) and kept for the next run.
need_kea_of() {
  local root=${KEA_ROOTS:-/var/cache/bindery/kea}/$1
  if ! chroot "$root" /usr/sbin/kea-dhcp6 -v >/dev/null 2>&1; then
    mkdir -p "$(dirname "$root")"
    rm -rf "$root" "$root.new"
    if grep -qx "VERSION_CODENAME=$1" /etc/os-release && [ -x /usr/sbin/kea-dhcp6 ]; then
      ln -s / "$root"
    elif { unpack_of "$1" "$root.new" kea-dhcp6-server && chroot "$root.new" /usr/sbin/kea-dhcp6 -v; } >"$root.log" 2>&1; then
      mv "$root.new" "$root"
    else
      tail -5 "$root.log" >&2
      rm -rf "$root.new"
      echo "Error: cannot unpack the Kea of Debian $1 (see the output above; expected: a Debian mirror that has $1, root, and" \
        "the package debian-archive-keyring; or a directory $root with /usr/sbin/kea-dhcp6 and its libraries)" >&2
      exit 1
    fi
  fi
  echo "testing with Kea $(chroot "$root" /usr/sbin/kea-dhcp6 -v) from Debian $1" >&2
}

# need_keas: provides the Kea of each supported Debian suite.
need_keas() {
  need_kea_of bookworm
  need_kea_of trixie
  need_kea_of sid
}

# need_kea_schemas: adds the database schemas to each Kea of need_keas. This machine's own Kea has them from need_kea_databases.
need_kea_schemas() {
  local suite root
  for suite in bookworm trixie sid; do
    root=${KEA_ROOTS:-/var/cache/bindery/kea}/$suite
    [ ! -d "$root/usr/share/kea/scripts" ] || continue
    rm -rf "$root.admin"
    if ! unpack_of "$suite" "$root.admin" kea-admin >"$root.log" 2>&1; then
      tail -5 "$root.log" >&2
      echo "Error: cannot unpack the kea-admin of Debian $suite (see the output above; expected a Debian mirror that has $suite)" >&2
      exit 1
    fi
    mkdir -p "$root/usr/share/kea"
    mv "$root.admin/usr/share/kea/scripts" "$root/usr/share/kea/"
    rm -rf "$root.admin"
  done
}

# debian_mirror: prints this machine's Debian mirror if it has one, and deb.debian.org otherwise.
debian_mirror() {
  local mirror
  mirror=$(apt-get indextargets --format '$(ORIGIN)|$(LABEL)|$(REPO_URI)' 'Created-By: Packages' \
    | sed -n 's/^Debian|Debian|//p' | head -1)
  echo "${mirror:-http://deb.debian.org/debian}"
}

# unpack_of SUITE DIRECTORY PACKAGE...: unpacks packages of a Debian suite with their dependencies, without running their
# maintainer scripts.
unpack_of() {
  local suite=$1 folder=$2 place deb
  shift 2
  local apt=$folder/apt
  mkdir -p "$apt"/{lists,archives}/partial "$apt/none"
  : >"$apt/status"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(debian_mirror) $suite main" \
    >"$apt/sources.list"
  local options=(-o "Dir::State::lists=$apt/lists" -o "Dir::State::status=$apt/status" -o "Dir::Cache::archives=$apt/archives"
    -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o "Dir::Etc::sourcelist=$apt/sources.list"
    -o "Dir::Etc::sourceparts=$apt/none" -o "Dir::Etc::preferences=$apt/none/none" -o "Dir::Etc::preferencesparts=$apt/none"
    -o Acquire::Languages=none -o APT::Sandbox::User=root)
  apt-get "${options[@]}" update || return
  apt-get "${options[@]}" install -y --download-only --no-install-recommends "$@" || return
  for place in bin sbin lib lib64; do
    mkdir -p "$folder/usr/$place"
    ln -s "usr/$place" "$folder/$place"
  done
  for deb in "$apt"/archives/*.deb; do
    dpkg-deb -x "$deb" "$folder" || return
  done
  rm -rf "$apt"
}
