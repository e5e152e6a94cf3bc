package dev.millrace.plugins;

/** What the plugins of {@link PluginsTest} implement. */
public interface Greeting {
  String name();
}
