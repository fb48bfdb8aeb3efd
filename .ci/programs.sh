# shellcheck shell=bash
# Installs what a fresh Debian machine lacks for the tests, and sets JAVA_HOME and PATH. .ci/run reads this file, and defines "fail".

newest_jdk() {
    local home version best=0 found=""
    for home in "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/jdk*/lib/jvm; do
        [ -x "$home/bin/javac" ] || continue
        version=$("$home/bin/javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p')
        if [ "${version:-0}" -gt "$best" ]; then
            best=$version
            found=$home
        fi
    done
    [ "$best" -ge 25 ] && echo "$found"
}

installed_index=""
try_install() {
    [ -n "$installed_index" ] || apt-get update -qq
    installed_index=yes
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$@" >/dev/null
}

install() {
    try_install "$@" || fail "cannot install $*, which the tests need. Install it by hand, or run this script as root."
}

# Installs a package of conda-forge into a directory. Debian has no package of micromamba, and this script does not download it.
# Without micromamba, the checks that need the package are skipped, and say so.
install_from_conda() {
    command -v micromamba >/dev/null || return 0
    rm -rf "$2"
    micromamba create -y -q -p "$2" --override-channels -c conda-forge "$1" || fail "cannot install $1 from conda-forge, which the tests need"
}

# Debian 12 has no package of Java 25. The launcher finds a JDK in /opt also where JAVA_HOME is not set, as in dist/test-package.
newest_jdk >/dev/null || try_install openjdk-25-jdk-headless 2>/dev/null || install_from_conda openjdk=25 /opt/jdk-25-conda-forge
JAVA_HOME=$(newest_jdk) || fail "no JDK 25 or newer was found. Install one, or put micromamba on the PATH."
export JAVA_HOME

# Neither Debian nor conda-forge has Maven 3.10, so the project's wrapper stands in for a Maven that is missing or older.
if ! mvn -B --version 2>/dev/null | grep -E '^Apache Maven (3\.[1-9][0-9]|[4-9])\.' >/dev/null; then
    type curl unzip >/dev/null 2>&1 || install ca-certificates curl unzip
    mkdir -p target/maven
    printf '#!/usr/bin/env bash\nexec %q "$@"\n' "$PWD/mvnw" >target/maven/mvn
    chmod +x target/maven/mvn
    PATH=$PWD/target/maven:$PATH
    mvn -B --version || fail "./mvnw cannot install Maven"
fi

# Debian has no package of Node.js 26, which runs ESLint and kafkajs.
has_node() {
    type node npm >/dev/null 2>&1 && node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'
}
has_node || PATH=$PWD/target/node/bin:$PATH
has_node || install_from_conda nodejs=26 "$PWD/target/node"
hash -r
has_node || fail "no Node.js 26 or newer was found. Install it, or put micromamba on the PATH."

# The linters of scripts.
type git shellcheck flake8 >/dev/null 2>&1 || install git shellcheck flake8

# The clients that use librdkafka.
command -v kcat >/dev/null || install kcat
[ -d /usr/share/doc/libsasl2-modules-gssapi-mit ] || install libsasl2-modules-gssapi-mit
[ -d /usr/lib/python3/dist-packages/confluent_kafka ] || install python3-confluent-kafka

# Debian's librdkafka is too old for the consumer protocol, so a current one comes from conda-forge.
librdkafka=$PWD/it-tests/target/librdkafka
"$librdkafka/bin/python" -c 'import confluent_kafka' 2>/dev/null || install_from_conda python-confluent-kafka=2.14 "$librdkafka"

# Debian has no package of Helm.
PATH=$PATH:$PWD/dist/target/helm/bin
command -v helm >/dev/null || install_from_conda kubernetes-helm=4.2.0 "$PWD/dist/target/helm"

# The pages and the metrics.
type chromium chromedriver >/dev/null 2>&1 || install chromium chromium-driver
type prometheus promtool >/dev/null 2>&1 || install prometheus

# The commands of the guides.
type curl lsof openssl >/dev/null 2>&1 || install curl lsof openssl

# The manual's site.
[ -d /usr/share/doc/mkdocs-material ] || install mkdocs mkdocs-material

# The completion scripts.
command -v zsh >/dev/null || install zsh

# One test runs a drill with German system messages.
if ! locale -a | grep -i '^de_DE.utf' >/dev/null; then
    install locales
    localedef -i de_DE -f UTF-8 de_DE.UTF-8 || fail "cannot create the locale de_DE.UTF-8, which a test needs"
fi

# The Debian package, and drills in network namespaces.
PATH=$PATH:/usr/sbin:/sbin
type adduser ip systemd-analyze >/dev/null 2>&1 || install adduser iproute2 systemd

# Power cuts and full disks on real file systems.
type mkfs.ext4 mkfs.xfs mkfs.btrfs >/dev/null 2>&1 || install e2fsprogs xfsprogs btrfs-progs

# A test that does not find its program now fails instead of being skipped.
export REGENT_TEST_PROGRAMS_REQUIRED=true
