// Tells admins when a job fails: pushes, mails, events for apps, backups, or the orders of the certificate.

import { getOrNull } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { showSince } from "../../lib/time.js";
import { Problem } from "../ui/form.js";
/** @import { Job } from "../../api/types.js" */

const POLL_MS = 15_000;
/** @type {Record<string, string>} */
const SUBJECTS = {
  push: "A push",
  mail: "A mail",
  backup: "The nightly backup",
  apps: "A delivery to an app",
  certificate: "The renewal of the certificate",
};

/** @param {Job} job */
const line = ({ name, retrying, trouble }) =>
  trouble && h(
    Problem,
    null,
    `${SUBJECTS[name] ?? name} failed (${showSince(trouble.at)}). ${trouble.host}: ${trouble.cause}.`,
    retrying > 0 && ` Receivers that wait for a retry: ${retrying}.`,
  );

export function DeliveryTroubles() {
  const [jobs, setJobs] = useState(/** @type {Job[]} */ ([]));
  useEffect(() => {
    const load = async () => setJobs((await getOrNull("/v1/jobs"))?.jobs ?? []);
    const timer = setInterval(load, POLL_MS);
    load();
    return () => clearInterval(timer);
  }, []);
  return jobs.map(line);
}
