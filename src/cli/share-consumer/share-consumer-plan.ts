/** Builds the settings of a share consumer from properties, and validates them as Kafka's client does. */
import type { ShareConsumerSettings } from '../../client/share-consumer/settings.ts';
import type { CommandContext } from '../command.ts';
import { type CheckedProperties, checkProperties } from '../connection/connect.ts';

export interface ShareConsumerPlan {
  readonly checked: CheckedProperties | undefined;
  readonly settings: Partial<ShareConsumerSettings>;
}

export async function shareConsumerPlan(
  context: CommandContext,
  properties: ReadonlyMap<string, string>,
): Promise<ShareConsumerPlan> {
  const checked = await checkProperties(context, 'share consumer', properties);
  if (checked === undefined) return { checked, settings: {} };
  const { shareConsumerSettings } = await import('../../client/config/share-consumer-config.ts');
  return { checked, settings: shareConsumerSettings(checked.values) };
}
