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

# Prints the commit for `--version`, or nothing outside a clone. Git's default length differs between clones.
short_commit() {
  git rev-parse --short=8 HEAD 2>/dev/null || true
}

# quiet_maven LOG ARGUMENT... runs Maven in the current folder, and shows only its progress and its errors.
quiet_maven() {
  local log=$1
  mkdir -p "${log%/*}"
  # .mvn/jvm.config hides the names of the modules, which show_progress needs.
  if ! mvn -B -Dstyle.color=never -Dorg.slf4j.simpleLogger.log.org.apache.maven.cli.event=info "${@:2}" 2>&1 | tee "$log" | show_progress; then
    grep -v -e '^\[INFO\]' -e 'JAR will be empty' "$log" >&2 || true
    say "MR-BUILD: the build failed: see the errors of Maven above, or its whole output in $log"
    return 1
  fi
}

# Builds service/target/millrace.jar of the checkout in the current folder.
build_jar() {
  quiet_maven "$PWD/service/target/build.log" -Dmaven.test.skip "-Dcommit=$(short_commit)" -pl service -am package
}
