import {html} from '../parts/html.js';
import {ask, part} from './api.js';
import {commandColumn, word} from './command.js';
import {localTime} from './format.js';
import {cardView, loadingView, pageHead, pill, withNote} from './layout.js';
import {loadPage, pageData} from './page-data.js';
import {dataTable} from './table.js';
import {t} from './texts/jobs.js';

/** @typedef {import('./command.js').Command} Command */

export const loadJobs = () => loadPage({jobList: ask('GET /v1/jobs')});

/** The background jobs, and the tasks that they have set aside. */
export function jobsView() {
  const list = pageData().jobList;
  if (!list) {
    return [pageHead(t('jobs')), loadingView()];
  }
  const tasks = list.jobs.flatMap(({name, setAside}) => setAside.map((task) => ({...task, job: name})));
  return html`${pageHead(t('jobs'))}
    ${list.current ? '' : html`<p class="soft">${t('lastKnown')}</p>`}
    ${tasks.length ? cardView({name: 'set-aside', title: t('setAside'), text: t('setAsideText')}, dataTable('tasks', [
      {label: t('task'), cell: ({task, job}) => withNote(task, job)},
      {label: t('error'), cell: ({error, node, time}) => withNote(error, `${node}, ${localTime(time)}`)},
      commandColumn(({job, task}) => [retry(job, task)]),
    ], tasks)) : ''}
    ${dataTable('jobs', [
      {label: t('job'), cell: ({name, description}) => withNote(name, description)},
      {label: t('state'), cell: ({paused}) => (paused ? pill(t('paused'), 'warn') : t('active'))},
      commandColumn(({name, paused}) => [paused ? resume(name) : pause(name)]),
    ], list.jobs)}`;
}

/** @returns {Command} */
const pause = (/** @type {string} */ job) => ({
  title: job,
  button: t('pause'),
  text: t('pauseText'),
  line: () => `staffetta job pause ${word(job)}`,
  run: () => ask(`POST /v1/jobs/${part(job)}/pause`),
});

/** @returns {Command} */
const resume = (/** @type {string} */ job) => ({
  title: job,
  button: t('resume'),
  line: () => `staffetta job resume ${word(job)}`,
  run: () => ask(`POST /v1/jobs/${part(job)}/resume`),
});

/** @returns {Command} */
const retry = (/** @type {string} */ job, /** @type {string} */ task) => ({
  title: task,
  button: t('retry'),
  line: () => `staffetta job retry ${word(job)} ${word(task)}`,
  run: () => ask(`POST /v1/jobs/${part(job)}/retry?task=${part(task)}`),
});
