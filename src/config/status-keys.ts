/**
 * Read-only keys through which a kts broker reports its state in DescribeConfigs. A broker returns them only to a request
 * that names them, so that listings of configs stay the same as Kafka's.
 */

/** A JSON object that maps each slow log directory to the milliseconds for which it has been slow. */
export const SLOW_DISKS_KEY = 'kts.status.slow.disks';
