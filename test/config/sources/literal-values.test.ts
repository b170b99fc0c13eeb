/** Tests values written with shell or YAML syntax, of which Java properties keep every character. */
import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { configReport } from '../../../src/config/config-report.ts';
import { literalValues } from '../../../src/config/sources/literal-values.ts';
import { parseProperties } from '../../../src/config/sources/properties.ts';

const FILE = `process.roles=broker,controller
node.id=1
controller.listener.names=C
listeners=P://:1,C://:2
listener.security.protocol.map=P:PLAINTEXT,C:PLAINTEXT
inter.broker.listener.name=P
controller.quorum.voters=1@localhost:2
log.dirs=/data`;

const change = (from: string, to: string) => parseProperties(FILE.replace(from, to));

describe('quotation marks and comments', () => {
  it.each([
    ['/data', '"/data"', 'log.dirs="/data": the quotes are part of the value; remove them'],
    ['/data', '/data  # note', "log.dirs=/data  # note: '# note' is part of the value; put comments on their own line"],
  ])('are kept in the value and reported: %s as %s', (from, to, warning) => {
    const config = BrokerConfig.from(change(from, to));
    expect(config['log.dirs']).toEqual([to]);
    expect(configReport(config).warnings).toContain(warning);
  });

  it.each([
    ['node.id=1', 'node.id="1"', 'Invalid value "1" for configuration node.id: Not a number of type INT'],
    ['node.id=1', 'node.id=1 # me', 'Invalid value 1 # me for configuration node.id: Not a number of type INT'],
    ['broker,controller', '"broker,controller"', 'Invalid value "broker for configuration process.roles'],
    ['P://:1,C://:2', '"P://:1,C://:2"', 'Error creating broker listeners'],
  ])('are named in the hint for an invalid value: %s as %s', (from, to, message) => {
    expect(() => BrokerConfig.from(change(from, to))).toThrow(
      expect.objectContaining({
        message: expect.stringContaining(message),
        hint: expect.stringMatching(/the quotes are part|put comments on their own line/),
      }),
    );
  });

  it('are reported like text that was saved as UTF-8', () => {
    const properties = parseProperties(Buffer.from('a=/größe\nb=/gr\\u00F6\\u00DFe\n'));
    expect(literalValues(properties)).toEqual([
      expect.stringMatching(/^a=.*: Java reads properties files as ISO-8859-1/),
    ]);
  });

  it('are not reported inside a value or for secrets', () => {
    const properties = new Map([
      ['a', 'say "yes"'],
      ['b', 'x#y'],
      ['c', '"'],
      ['ssl.key.password', '"secret"'],
    ]);
    expect(literalValues(properties)).toEqual([]);
  });
});

it('does not log the value of a misspelt key, which may be a password', () => {
  const config = BrokerConfig.from(parseProperties(`${FILE}\nssl.keystore.pasword="hunter2"\nsuper.users="User:a"`));
  expect(configReport(config).warnings).toEqual([
    expect.stringMatching(/^super.users="User:a": the quotes/),
    expect.stringMatching(/^unknown configuration ssl.keystore.pasword is ignored; did you mean ssl.keystore.password/),
    expect.stringMatching(/super.users$/),
  ]);
});

it("keeps Kafka's message about node.id for strict mode", () => {
  expect(() => BrokerConfig.from(change('node.id=1', 'node.id=x'))).toThrow(
    expect.objectContaining({ kafkaMessage: 'Invalid value x for configuration broker.id: Not a number of type INT' }),
  );
});
