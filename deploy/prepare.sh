# What the scripts of this folder share: sourced by them, from the top of the checkout.

# A build is over before Java's second compiler pays: without it, it takes half the processor time.
export MAVEN_OPTS=${MAVEN_OPTS:--XX:TieredStopAtLevel=1}

# need_program COMMAND PACKAGE: the command is there afterwards, installed by Debian's package if it was not and may be.
need_program() {
  command -v "$1" >/dev/null || need_package "$2" "$1"
}

# update_packages: fetches apt's lists, once in a run.
are_packages_updated=
update_packages() {
  [ -n "$are_packages_updated" ] || { apt-get update && are_packages_updated=yes; }
}

# need_package PACKAGE [WHAT]: installs Debian's package, since WHAT is missing.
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
    echo "Error: $1 could not be installed (the lines above say why)" >&2
    exit 1
  fi
  rm -f "$said"
}

# need_jdk: a JDK of version 17 or later is there afterwards.
need_jdk() {
  need_program javac default-jdk-headless
  local version
  version=$(javac -version 2>&1 | sed -E 's/^javac ([0-9]+).*/\1/')
  if ! [ "$version" -ge 17 ] 2>/dev/null; then
    echo "Error: $(javac -version 2>&1) is too old (expected 17 or later: apt-get install default-jdk-headless, or set PATH)" >&2
    exit 1
  fi
}

# need_faults: what tests need that put faults into hosts of their own.
need_faults() {
  if [ "$(id -u)" != 0 ]; then
    echo "Error: not root (expected root: some tests make network namespaces and mounts of their own, which are gone when they end)" >&2
    exit 1
  fi
  need_program ip iproute2
  need_program tc iproute2
  need_program mkfs.ext4 e2fsprogs
  need_program faketime faketime
}

# need_machines: what tests need that install the package on machines of their own, each with a systemd.
need_machines() {
  local package
  # What it depends on, since no machine of a test reaches a mirror; installed, not only on the path.
  for package in adduser default-jre-headless systemd; do
    dpkg-query -W -f '${Status}\n' "$package" 2>/dev/null | grep -q '^install ok' || need_package "$package"
  done
}

# need_guest_kernel: a Linux kernel with VRF, VLAN and MPLS that runs as a process, and modprobe for its modules.
need_guest_kernel() {
  need_program linux.uml user-mode-linux
  need_program modprobe kmod
}

# need_python_grpc: Debian's own Python can be a gRPC client, and protoc makes its messages.
need_python_grpc() {
  need_program /usr/bin/python3 python3
  need_program protoc protobuf-compiler
  /usr/bin/python3 -c 'import grpc, google.protobuf' 2>/dev/null && return
  need_package python3-grpcio
  if ! /usr/bin/python3 -c 'import grpc, google.protobuf'; then
    echo "Error: /usr/bin/python3 finds no grpc (expected: apt-get install python3-grpcio)" >&2
    exit 1
  fi
}

# need_kea: the DHCPv6 server that tests run beside Bindery, with the hooks that come with it.
need_kea() {
  need_program kea-dhcp6 kea-dhcp6-server
}

# need_dhcpd: unpacks Debian's ISC dhcpd for the tests. It is not installed, because the package would start a service.
need_dhcpd() {
  local root=${DHCPD_ROOT:-/var/cache/bindery/dhcpd}
  [ -x "$root/usr/sbin/dhcpd" ] && return
  mkdir -p "$root"
  if ! { update_packages && (cd "$root" && apt-get download isc-dhcp-server && dpkg-deb -x isc-dhcp-server_*.deb .); } >"$root.log" 2>&1; then
    tail -5 "$root.log" >&2
    echo "Error: no ISC dhcpd (the lines above say why; expected: Debian's isc-dhcp-server, or $root/usr/sbin/dhcpd)" >&2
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
      echo "Error: cannot unpack the Kea of Debian $1 (the lines above say why; expected: a Debian mirror that has $1, root, and" \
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

# unpack_of SUITE FOLDER PACKAGE...: unpacks packages of one of Debian's suites with all that they depend on, and runs none
# of their scripts. Takes them where apt takes this machine's own, else from Debian itself.
unpack_of() {
  local suite=$1 folder=$2 mirror place deb
  shift 2
  mirror=$(apt-get indextargets --format '$(ORIGIN)|$(LABEL)|$(REPO_URI)' 'Created-By: Packages' \
    | sed -n 's/^Debian|Debian|//p' | head -1)
  local apt=$folder/apt
  mkdir -p "$apt"/{lists,archives}/partial "$apt/none"
  : >"$apt/status"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:-http://deb.debian.org/debian} $suite main" \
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
