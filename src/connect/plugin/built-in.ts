/** The plugins that kts includes, under their Java class names. A plugin's code is loaded when a config names it. */
import { FILE_ENTRIES } from '../connectors/file/file-entries.ts';
import { CONVERTER_ENTRIES } from '../converters/converter-entries.ts';
import type { PluginEntry } from './plugin-entry.ts';

export const BUILT_IN_PLUGINS: readonly PluginEntry[] = [...FILE_ENTRIES, ...CONVERTER_ENTRIES];
