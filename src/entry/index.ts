/** The package's root export: everything from `kts/client` and `kts/broker`. Nothing else is public API. */
export * from './broker.ts';
export * from './client.ts';
