/** Whether the name of a field suggests a credential: `Authorization`, `x-api-key`, `sasl.password` … */
export const isTellingName = (name: string): boolean =>
  tellingNames.test(name.slice(-maxName).replaceAll(/[^a-zA-Z0-9]/g, ''))

/** Names are compared without case and punctuation. Most headers are credentials. */
const tellingNames = new RegExp(
  [
    '^(auth|identity|pass|pwd|pin|jwt|dsn)$',
    'auth(token|key|header)$|authorization|authentication|headers?$',
    'secret|token|passw(or)?d|passphrase|passcode|credential|cookie|jaas|oauthbearer|bearer|session(id|key)',
    '(api|access|private|identity|signing|encryption|shared|account|master|client|ssl|tls)keys?',
    'signature|sasluser|saslname|keystore|truststore|connectionstring',
  ].join('|'),
  'i',
)

/** Real names are short. */
const maxName = 200
