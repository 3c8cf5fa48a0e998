// Rules as a script of Sieve (RFC 5228), and back. A script is rules if it stands there letter by letter as it is written
// here; any other is somebody's own work, and stays text.

/**
 * @typedef {'from' | 'to' | 'subject' | 'list' | 'text'} Field
 * @typedef {{field: Field, text: string}} Test what a mail has there, in any case of letters
 *
 * @typedef {object} Rule
 * @property {boolean} isAny whether one of the tests is enough
 * @property {Test[]} tests
 * @property {boolean=} isSeen marks the mail as read
 * @property {boolean=} isStarred
 * @property {string=} forward an address that gets a copy
 * @property {string=} folder its whole name, as IMAP has it
 * @property {boolean=} isDeleted for good: nobody sees it
 * @property {boolean=} isLast no rule after it looks at the mail
 */

const HEAD = '# Written by the mail page, which shows it as rules as long as nobody changes it elsewhere.\n';

/** How a test begins; what is looked for follows. @type {Record<Field, string>} */
const TESTS = {
  from: 'header :contains "from"',
  to: 'header :contains ["to", "cc"]',
  subject: 'header :contains "subject"',
  list: 'header :contains "list-id"',
  text: 'body :text :contains',
};
export const FIELDS = /** @type {Field[]} */ (Object.keys(TESTS));

/** What is done, in this order: a mark counts for what comes after it. A value that is a text follows the command. @type {[keyof Rule, string][]} */
const ACTIONS = [
  ['isSeen', 'addflag "\\\\Seen"'],
  ['isStarred', 'addflag "\\\\Flagged"'],
  ['forward', 'redirect :copy'],
  ['folder', 'fileinto'],
  ['isDeleted', 'discard'],
  ['isLast', 'stop'],
];

/** What a script has to say that it uses, and by which words one knows. */
const EXTENSIONS = {body: 'body :text', 'comparator-i;unicode-casemap': ':comparator', copy: ':copy', fileinto: 'fileinto', imap4flags: 'addflag'};

/** RFC 5228 2.4.2; nothing that is looked for has a line end. */
const quoted = (/** @type {string} */ text) => `"${text.replace(/[\r\n]+/g, ' ').replace(/["\\]/g, '\\$&')}"`;
const unquoted = (/** @type {string} */ text) => text.slice(1, -1).replace(/\\(.)/g, '$1');

/** Sieve's default ignores the case of ASCII letters only (RFC 5228 2.7.3). */
const COMPARATOR = ':comparator "i;unicode-casemap" ';

function ruleText(/** @type {Rule} */ rule, /** @type {string} */ comparator) {
  const tests = rule.tests.map(({field, text}) => `${TESTS[field].replace(':contains', `${/[\p{Cased}--\p{ASCII}]/v.test(text) ? comparator : ''}$&`)} ${quoted(text)}`);
  const condition = tests.length === 1 ? tests[0] : `${rule.isAny ? 'anyof' : 'allof'} (\n    ${tests.join(',\n    ')})`;
  const actions = ACTIONS.filter(([name]) => rule[name]).map(([name, command]) => `    ${command}${typeof rule[name] === 'string' ? ` ${quoted(rule[name])}` : ''};\n`);
  return `\nif ${condition} {\n${actions.join('')}}\n`;
}

/** The script that does what the rules say. */
export function written(/** @type {Rule[]} */ rules, comparator = COMPARATOR) {
  const text = rules.map((rule) => ruleText(rule, comparator)).join('');
  // What a rule looks for may read like a command.
  const commands = text.replace(/"(?:[^"\\]|\\.)*"/g, '""');
  const used = Object.entries(EXTENSIONS).filter(([, word]) => commands.includes(word)).map(([name]) => quoted(name));
  return HEAD + (used.length ? `require [${used.join(', ')}];\n` : '') + text;
}

const LINE = /^(?:if |    )(?:(anyof|allof) \(|(.*?) ?("(?:[^"\\]|\\.)*")?(?:,|\)? \{|;))$/;

/** The rules that a script was written for; null: it is somebody's own. @returns {Rule[] | null} */
export function rulesOf(/** @type {string} */ script) {
  const text = script.replaceAll('\r\n', '\n');
  /** @type {any[]} */
  const rules = [];
  for (const line of text.split('\n')) {
    if (line.startsWith('if ')) {
      rules.push({isAny: false, tests: []});
    }
    const [, join, command, value] = LINE.exec(line) ?? [];
    const rule = rules.at(-1);
    const field = FIELDS.find((each) => TESTS[each] === command?.replace(COMPARATOR, ''));
    const [action] = ACTIONS.find(([, each]) => each === command || `${each}` === `${command} ${value}`) ?? [];
    if (rule && join) {
      rule.isAny = join === 'anyof';
    } else if (rule && field && value) {
      rule.tests.push({field, text: unquoted(value)});
    } else if (rule && action) {
      rule[action] = command === 'redirect :copy' || command === 'fileinto' ? unquoted(value ?? '""') : true;
    }
  }
  // Scripts that release 0.4.0 has stored name no comparator.
  return [written(rules), written(rules, '')].includes(text) ? rules : null;
}
