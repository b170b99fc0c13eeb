// OpenTelemetry and dd-trace wrap the exported function. Sentry rewrites the function named `run`.
module.exports = ({ client }) => {
  const start = client.run;
  const run = async (config) => {
    return start(config);
  };
  return Object.assign(client, { run });
};
