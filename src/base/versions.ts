/** The version of kts, and the version of Kafka whose behaviour it mirrors. */
export const KTS_VERSION = '0.7.0';
export const KAFKA_VERSION = '4.4.0';
/** The commit id that Kafka's tools print after the version. */
export const KAFKA_COMMIT = '1156b2752aaa28ea';
