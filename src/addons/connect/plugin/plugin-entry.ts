/** What the registry knows about a plugin before it loads the plugin's code. */
import type { Plugin } from './plugin.ts';

export interface PluginEntry {
  readonly className: string;
  readonly type: Plugin['type'];
  /** Other class names that select the plugin. The registry derives short names such as `FileStreamSink` itself. */
  readonly aliases?: readonly string[];
  /** The Java class of a connector's tasks, which a Java worker needs in the task configs when it takes over. */
  readonly taskClass?: string;
  readonly load: () => Promise<Plugin>;
}
