# shellcheck shell=bash disable=SC2154  # variables of the scripts that source this
# A minimal Debian made with debootstrap, for tests/clean_root.sh and tests/package_root.sh, which source
# this file and have set `script` (their name), `source`, `suite` and `keep`. Sets `top` (a temporary folder) and
# `root` (the Debian in it); both are removed at the end unless `keep` is yes.
#
# The chroot gets this machine's resolv.conf, proxy variables, certificates and apt settings, and the
# mirror of $MIRROR (default http://deb.debian.org/debian): without them an installation behind a
# company's proxy cannot be rehearsed. No source list beyond the main suite is copied.
mirror=${MIRROR:-http://deb.debian.org/debian}
[[ $(id -u) == 0 ]] || { echo "$script: needs root" >&2; exit 125; }
command -v debootstrap >/dev/null ||
  { echo "$script: needs debootstrap (apt-get install debootstrap)" >&2; exit 125; }

top=$(mktemp -d)
root=$top/root
leave() {
  umount -l "$root/proc" "$root/dev/pts" "$root/dev" 2>/dev/null
  if [[ $keep == yes ]]; then
    echo "$script: kept in $root"
  elif ! mountpoint -q "$root/proc" && ! mountpoint -q "$root/dev"; then
    rm -rf "$top"
  fi
}
trap leave EXIT
trap 'exit 130' INT TERM

timed() {
  local begun=$SECONDS status
  echo "==> $1"
  "${@:2}"
  status=$?
  echo "==> $1: exit $status after $((SECONDS - begun)) s"
  return $status
}

# debootstrap of a newer suite needs only a script of that name; all Debian suites share one.
bootstrap() {
  local recipe=/usr/share/debootstrap/scripts/$suite
  [[ -e $recipe ]] || recipe=/usr/share/debootstrap/scripts/sid
  debootstrap --variant=minbase --include=ca-certificates,sudo "$suite" "$root" "$mirror" "$recipe" \
    >"$top/debootstrap.log" 2>&1 || { tail -n 20 "$top/debootstrap.log"; return 1; }
}

# What programs and apt need inside.
connect() {
  local file
  mount -t proc proc "$root/proc" && mount --rbind /dev "$root/dev" && mount --make-rslave "$root/dev"
  cp -L /etc/resolv.conf "$root/etc/resolv.conf"
  cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/ca-certificates.crt"
  for file in /etc/apt/apt.conf.d/*; do
    if grep -qE '^[[:space:]]*Acquire::' "$file"; then cp "$file" "$root/etc/apt/apt.conf.d/"; fi
  done
}

# Gives the root the tools that building needs, with this machine's micromamba.
add_toolchain() {
  local installer
  installer=$(command -v micromamba) || { echo "$script: needs micromamba" >&2 && return 1; }
  cp "$installer" "$root/usr/local/bin/" && mkdir -p "$root/opt/setup/.ci" &&
    cp "$source/.ci/toolchain" "$root/opt/setup/.ci/" &&
    cp "$source/.python-version" "$root/opt/setup/" &&
    within root HOME=/root SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt /opt/setup/.ci/toolchain
}

# within USER COMMAND...: in the root, with a bare environment and the variables named in `passed`.
within() {
  local settings=(PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8) name
  for name in http_proxy https_proxy no_proxy "${passed[@]}"; do
    [[ -n ${!name:-} ]] && settings+=("$name=${!name}")
  done
  chroot --userspec="$1" "$root" /usr/bin/env -i "${settings[@]}" "${@:2}" </dev/null
}
