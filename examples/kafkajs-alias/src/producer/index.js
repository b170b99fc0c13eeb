// OpenTelemetry and dd-trace wrap this function, and read the `cluster` of its argument.
const routeSends = require('./messageProducer.js');

module.exports = ({ client }) => {
  const begin = client.transaction;
  client.transaction = async () => routeSends(await begin());
  return routeSends(client);
};
