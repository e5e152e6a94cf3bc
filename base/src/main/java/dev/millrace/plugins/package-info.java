/**
 * Finds and loads plugins, such as additional kinds of target.
 *
 * <p>Start at {@code Plugins}. {@code PluginClassLoader} loads the classes of one plugin.
 */
package dev.millrace.plugins;
