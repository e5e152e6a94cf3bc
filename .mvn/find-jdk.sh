# Sourced by the scripts of this project: find_jdk prints the home of a JDK that runs it, or fails with a sentence.
least_jdk=25

# The feature number of the JDK in a folder: its release file tells without starting it.
feature() {
  local version=
  if [ -r "$1/release" ]; then
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
  elif [ -x "$1/bin/java" ]; then
    version=$("$1/bin/java" -version 2>&1 | sed -n '1s/.*version "\([0-9]*\).*/\1/p')
  fi
  echo "${version:-0}"
}

# With jdk_needs=javac, a runtime without a compiler does not fit.
fits() { [ -x "$1/bin/${jdk_needs:-java}" ] && [ "$(feature "$1")" -ge "$least_jdk" ]; }

# Prints the home of the JDK that a program named java starts, or fails if that JDK does not fit.
jdk_of() {
  local java=$1 home=${1%/bin/java}
  [ -x "$java" ] || return 1
  if [ ! -r "$home/release" ]; then
    while [ -L "$java" ]; do
      home=$(cd -P "$(dirname "$java")" && pwd)
      java=$(readlink "$java")
      case $java in /*) ;; *) java=$home/$java ;; esac
    done
    home=$(cd -P "$(dirname "$java")/.." && pwd)
  fi
  if [ ! -r "$home/release" ]; then
    # It may be a wrapper, as /usr/bin/java is on macOS. With /usr as JAVA_HOME, that one starts itself for ever.
    home=$(env -u JAVA_HOME "$1" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')
  fi
  [ -n "$home" ] && fits "$home" && echo "$home"
}

find_jdk() {
  local java home
  for java in "${JAVA_HOME:+$JAVA_HOME/bin/java}" "$(command -v java)" \
    {/usr/lib/jvm/*,/opt/*,"${HOME:-}"/.sdkman/candidates/java/*,/Library/Java/JavaVirtualMachines/*/Contents/Home}/bin/java; do
    if jdk_of "$java"; then
      return
    fi
  done
  if [ -x /usr/libexec/java_home ] && home=$(/usr/libexec/java_home -v "$least_jdk+" 2>/dev/null) && fits "$home"; then
    echo "$home"
    return
  fi
  printf '%s\n' "MR-JAVA: no JDK $least_jdk or newer was found: install one (Debian: apt install openjdk-25-jdk-headless; others: https://adoptium.net), or set JAVA_HOME to its folder" >&2
  return 1
}
