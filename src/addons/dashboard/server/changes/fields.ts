/** The request fields that several changes share, with their limits. */
import { z } from 'zod';

export const MAX_PARTITIONS = 100_000;

export const topicName = z.string().regex(/^[\w.-]{1,249}$/, "use 1 to 249 letters, digits, '.', '_' or '-'");
export const entityName = z.string().min(1).max(1000);
export const configKey = z.string().regex(/^[\w$][\w$.-]{0,499}$/, "use letters, digits, '.', '_' or '-'");
export const configValues = z.record(configKey, z.string().max(32_767));
export const partitionIndex = z.int32().min(0);
export const brokerIds = z.array(z.int32().min(0)).max(1000);
export const replicationFactor = z.int().min(1).max(1000);
export const topicPartition = z.object({ topic: topicName, partition: partitionIndex });
