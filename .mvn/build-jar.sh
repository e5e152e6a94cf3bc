# Sourced by the launcher and package/build, which define `say`.

# Reduces Maven's output to one line for each module.
show_progress() {
  local line module='^\[INFO\] Building (.+) [0-9][^ ]* +(\[[0-9]+/[0-9]+\])$'
  while IFS= read -r line; do
    if [[ $line =~ $module ]]; then
      say "${BASH_REMATCH[2]} ${BASH_REMATCH[1]}"
    fi
  done
}

# Builds service/target/millrace.jar of the checkout in the current folder.
build_jar() {
  local log=$PWD/service/target/build.log
  mkdir -p "${log%/*}"
  if ! mvn -B -Dstyle.color=never -Dmaven.test.skip "-Dcommit=$(git rev-parse --short HEAD 2>/dev/null)" -pl service -am package 2>&1 | tee "$log" | show_progress; then
    grep -v -e '^\[INFO\]' -e 'JAR will be empty' "$log" >&2 || true
    say "MR-BUILD: the build failed: see the errors of Maven above, or its whole output in $log"
    return 1
  fi
}
