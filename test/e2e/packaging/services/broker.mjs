// Starts an embedded broker with a feature that needs a thread.
import { startBroker } from 'kts/broker';

startBroker({ schemaRegistry: true })
  .then((broker) => broker.stop())
  .then(
    () => console.log('started'),
    (error) => console.log(`failed: ${error.message}`),
  );
