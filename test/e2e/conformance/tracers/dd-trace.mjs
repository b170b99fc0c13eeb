// Starts dd-trace. The test's environment points it at the mock.
import tracer from 'dd-trace';

tracer.init({ flushInterval: 0 });
tracer.use('net', false).use('dns', false);
if (process.env.BRIDGE) new tracer.TracerProvider().register();

globalThis.inSpan = (name, work) => tracer.trace(name, () => work());
globalThis.flushSpans = async () => {};
