/** The field numbers in opentelemetry/proto/metrics/v1, resource/v1 and common/v1 that Kafka clients use. */
export const METRICS_DATA = { resourceMetrics: 1 } as const;
export const RESOURCE_METRICS = { resource: 1, scopeMetrics: 2 } as const;
export const RESOURCE = { attributes: 1 } as const;
export const SCOPE_METRICS = { metrics: 2 } as const;
export const METRIC = { name: 1, gauge: 5, sum: 7 } as const;
export const DATA = { points: 1, temporality: 2, isMonotonic: 3 } as const;
export const POINT = { startTime: 2, time: 3, asDouble: 4, asInt: 6, attributes: 7 } as const;
export const KEY_VALUE = { key: 1, value: 2 } as const;
export const ANY_VALUE = { text: 1, isTrue: 2, integer: 3, double: 4 } as const;

/** The aggregation temporality of a sum. */
export const TEMPORALITY = { delta: 1, cumulative: 2 } as const;
