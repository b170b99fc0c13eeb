// Sentry rewrites the function named `sendBatch` in this file, so every send must pass through it.
module.exports = (sender) => {
  const deliver = sender.sendBatch;
  const sendBatch = async (batch) => {
    return deliver(batch);
  };
  const send = async (record) => sendBatch({ ...record, topicMessages: [record] });
  return Object.assign(sender, { send, sendBatch });
};
