import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {decoded} from '../parts/text.js';
import {t} from './texts/common.js';

/** @typedef {import('../parts/dialog.js').Question & {line?: (values: any) => string, confirm?: string, isForOperators?: boolean}} Command `confirm` labels the dialog's button */

/** What the dialogs' own buttons say. */
export const WORDS = {cancel: t('cancel'), close: t('close'), copy: t('copy'), copied: t('copied'), show: t('showPassword')};

/** A word of a command line, whatever a stranger wrote. */
export function word(/** @type {string} */ text) {
  const visible = text.replace(/\p{C}/gu, '');
  return /^[\w@%+=:,./-]+$/.test(visible) ? visible : `'${visible.replaceAll("'", "'\\''")}'`;
}

/** Several in one field, apart by spaces or commas. */
export const words = (/** @type {string} */ text) => text.split(/[\s,]+/).filter(Boolean);

/** The domain in a URL such as #/accounts/example.com; empty if there is none. */
export const selected = () => decoded(location.hash.split('/')[2] ?? '');

/** Whether the running command has opened another dialog, with its next step or its result. */
const isFollowedUp = () => state.question && !state.isBusy;

/** The caller's domain, if they have exactly one. */
export const onlyDomain = () => (state.caller.domains.length === 1 ? state.caller.domains[0] : '');

/** The domain in the URL, or else the caller's only one; empty if there is neither. */
export const shownDomain = () => selected() || onlyDomain();

/** Opens a command's dialog. Operators also see the equivalent command line. */
export const beginCommand = (/** @type {Command} */ command) => begin({
  ...command,
  button: command.confirm ?? command.button,
  line: state.caller.operator ? command.line : undefined,
  run: (values) => command.run(values).then((said) => (typeof said === 'string' && said) || (isFollowedUp() ? undefined : t('done'))),
});

/** The button of a command, which is confirmed before it is run. A caller who may not run it gets none. */
export const commandButton = (/** @type {Command} */ command, kind = '') => state.caller.readOnly || (command.isForOperators && !state.caller.operator) ? '' : html`
  <button class=${kind} title=${command.title} @click=${() => beginCommand(command)}>${command.button}</button>`;

/**
 * A table's last column, with the buttons of each row's commands.
 * @template Row
 * @param {(row: Row) => Command[]} commands
 * @returns {import('./table.js').Column<Row>}
 */
export const commandColumn = (commands) => ({label: t('actions'), kind: 'actions', cell: (row) => commands(row).map((command) => commandButton(command))});

/** Shows a secret that the server does not keep. */
export const showSecret = (/** @type {string} */ title, /** @type {string} */ secret, text = t('copyNow')) =>
  begin({title, text, button: t('close'), isNews: true, line: () => secret, run: async () => {}});
