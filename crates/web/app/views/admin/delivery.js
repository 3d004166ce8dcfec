// Tells admins when a job fails: pushes, mails, events for apps, backups, or the orders of the certificate.

import { getOrNull } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { ErrorNote } from "../ui/form.js";
/** @import { Job } from "../../api/types.js" */

const POLL_MS = 15_000;
/** @type {Record<string, (when: string) => string>} */
const FAILURES = {
  push: (when) => t("A push failed ({when}).", { when }),
  mail: (when) => t("An email failed ({when}).", { when }),
  backup: (when) => t("The nightly backup failed ({when}).", { when }),
  apps: (when) => t("A delivery to an app failed ({when}).", { when }),
  certificate: (when) => t("The renewal of the certificate failed ({when}).", { when }),
};

/** @param {string} job @param {string} when */
const failure = (job, when) => FAILURES[job]?.(when) ?? t("{job} failed ({when}).", { job, when });

/** @param {Job} job */
const line = ({ name, retrying, trouble }) =>
  trouble && h(
    ErrorNote,
    null,
    `${failure(name, showSince(trouble.at))} ${trouble.host}: ${trouble.cause}.`,
    retrying > 0 && ` ${t("Receivers that wait for a retry: {number}.", { number: retrying })}`,
  );

export function DeliveryErrors() {
  const [jobs, setJobs] = useState(/** @type {Job[]} */ ([]));
  useEffect(() => {
    const load = async () => setJobs((await getOrNull("/v1/jobs"))?.jobs ?? []);
    const timer = setInterval(load, POLL_MS);
    load();
    return () => clearInterval(timer);
  }, []);
  return jobs.map(line);
}
