// Imports accounts from CSV. The node parses the text, with the same code as the CLI.
import {MIN_PASSWORD_LENGTH} from '../password/rule.js';
import {bytes} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {failuresView, forEachAccount, linksView, progressView} from './account-bulk.js';
import {createLink, translateRefusal} from './account-password.js';
import {saveCsv, scrollingView, showReport} from './account-report.js';
import {ask} from './api.js';
import {beginCommand, shownDomain} from './command.js';
import {pill} from './layout.js';
import {withQuery} from './paging.js';
import {dataTable} from './table.js';
import {readText} from './upload.js';
import {t} from './texts/accounts.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

const TEMPLATE = 'address,name,password,quota\r\nalice@example.com,Alice Smith,,500 MiB\r\n';

/** @type {Command} */
export const importAccounts = {
  title: t('importTitle'),
  button: t('importCsv'),
  confirm: t('preview'),
  text: t('importText'),
  fields: [
    {name: 'file', label: t('file'), load: async (file) => preview(await readText(file)).then(() => ({}))},
    {name: 'lines', label: t('paste'), type: 'area'},
  ],
  body: () => html`<p><button type="button" class="link" @click=${() => saveCsv('accounts-template.csv', TEMPLATE)}>${t('template')}</button></p>`,
  run: ({lines}) => preview(lines),
};

const csvOptions = () => ({invite: 'true', 'refuse-common-passwords': 'true', 'min-password-length': String(MIN_PASSWORD_LENGTH), domain: shownDomain()});

const describe = (/** @type {Api.AccountImporterFailure} */ {line, address, error}) => [t('line', line), address, translateRefusal(error)].filter(Boolean).join(': ');

async function preview(/** @type {string} */ text) {
  /** @type {Api.AccountCsvPreview} */
  const found = await ask(withQuery('POST /v1/accounts/preview-csv', csvOptions()), text);
  if (!found.valid) {
    throw new Error([t('nothingToImport'), ...found.failures.map(describe)].join('\n'));
  }
  beginCommand({
    title: t('previewTitle'),
    button: t('import'),
    body: () => [previewView(found), progressView()],
    line: () => 'staffetta account import --invite --refuse-common-passwords FILE.csv',
    run: () => importText(text, found.valid),
  });
}

const previewView = (/** @type {Api.AccountCsvPreview} */ {unknownColumns, valid, invalid, accounts, failures, existing}) => html`<div class="account-report">
  <p class="marks">${pill(t('validLines', valid), 'good')}${invalid ? pill(t('skippedLines', invalid), 'bad') : ''}</p>
  ${unknownColumns.length ? html`<p class="unknown">${t('unknownColumns', unknownColumns.join(', '))}</p>` : ''}
  ${failuresView(failures.map(describe))}
  ${scrollingView(t('preview'), dataTable('preview', [
    {label: common('address'), cell: ({address}) => address},
    {label: common('name'), cell: ({name}) => name},
    {label: common('password'), cell: ({address, password}) => (existing.includes(address) ? pill(t('exists')) : t.or(password))},
    {label: t('quota'), cell: ({address, quotaBytes}) => (existing.includes(address) ? '' : quotaText(quotaBytes))},
  ], accounts))}
  <p class="soft small">${valid > accounts.length ? t('range', 1, accounts.length, valid) : ''} ${t('existingText')}</p></div>`;

const quotaText = (/** @type {number | null} */ limit) => (limit === null ? common('default') : limit ? bytes(limit) : t('unlimited'));

async function importText(/** @type {string} */ text, /** @type {number} */ total) {
  const {question} = state;
  const batches = await ask(withQuery('POST /v1/accounts/parse-csv', csvOptions()), text);
  let [added, present] = [0, 0];
  const failures = batches.flatMap((batch) => batch.failures);
  const invited = [];
  for (const {firstLine, csv} of batches) {
    const result = state.question === question ? await ask(`POST /v1/accounts/import?invite=true&first-line=${firstLine}`, csv).catch((failure) => failure) : new Error();
    if (result instanceof Error) {
      failures.push({line: firstLine, address: '', error: t('stopped', result.message)});
      break;
    }
    added += result.added;
    present += result.present;
    failures.push(...result.failures);
    invited.push(...result.withoutPassword);
    change({bulkProgress: t('doneOf', added + present, total)});
  }
  const links = await forEachAccount(invited, createLink);
  const problems = [...failures.toSorted((a, b) => a.line - b.line).map(describe), ...links.failures];
  showReport(t('importResult'), () => html`<p>${t('imported', added, present, failures.length)}</p>${linksView(links)}${failuresView(problems)}`);
}
