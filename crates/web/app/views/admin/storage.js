// The tab that shows what takes the room: on each disk, in each channel, and for each person.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { nameOf } from "../../store/people.js";
import { showSize } from "../files/describe.js";
import { Problem } from "../ui/form.js";
import { counted, More, usePages } from "../ui/pages.js";
import { AdminTable, column, Lead } from "./parts.js";
/** @import { Cluster, Node, StorageUse } from "../../api/types.js" */

const KINDS = /** @type {const} */ ([
  ["Files", "files_bytes"],
  ["Messages", "messages_bytes"],
  ["Search", "search_bytes"],
  ["Log", "log_bytes"],
  ["Reserve", "reserve_bytes"],
]);

/** @param {Node} node */
const diskRow = ({ id, disk }) =>
  disk && h(
    "tr",
    null,
    h("td", null, h("b", null, `Node ${id}`)),
    KINDS.map(([, name]) => h("td", { class: "wide-only" }, disk.kinds ? showSize(disk.kinds[name]) : "")),
    h("td", null, showSize(disk.used_bytes)),
    h("td", null, showSize(disk.free_bytes)),
  );

/** @param {{ nodes: Node[] }} props */
function Disks({ nodes }) {
  const kinds = KINDS.map(([label]) => column(label, "wide-only"));
  return h(
    AdminTable,
    { label: "Disks", columns: [column("Disk"), kinds, column("Used"), column("Free")] },
    nodes.map(diskRow),
  );
}

/** @param {{ label: string, sums: { name: string, files: number, bytes: number }[] }} props */
function Sums({ label, sums }) {
  const rows = sums.filter(({ files }) => files).sort((one, other) => other.bytes - one.bytes).map((
    { name, files, bytes },
  ) =>
    h(
      "tr",
      null,
      h("td", { class: "cut" }, h("b", null, h("bdi", null, name))),
      h("td", null, files.toLocaleString()),
      h("td", null, showSize(bytes)),
    )
  );
  const columns = [column(label), column("Files", "short"), column("Size", "short")];
  return rows.length > 0 && h(AdminTable, { label: `Files by ${label.toLowerCase()}`, columns }, rows);
}

/** @param {[StorageUse, Cluster]} answers */
function usage([storage, { nodes, disk_problem: problem }]) {
  const title = `${counted(storage.files, "file")}, ${showSize(storage.bytes)} of ${showSize(storage.max_bytes)}`;
  const channels = [
    ...storage.channels.map((sum) => ({ ...sum, name: `#${sum.title ?? sum.channel}` })),
    { name: "All private conversations", files: storage.private_files, bytes: storage.private_bytes },
  ];
  return [
    problem && h(Problem, null, `${problem.text}. ${problem.remedy}.`),
    h(Lead, { icon: "file", title, text: "Each data node keeps all files. A file is deleted with its message." }),
    h(Disks, { nodes }),
    h(Sums, { label: "Channel", sums: channels }),
    h(Sums, { label: "Person", sums: storage.users.map((sum) => ({ ...sum, name: nameOf(sum.user) })) }),
  ];
}

export function Storage() {
  const list = usePages("", async (_, signal) => {
    /** @type {[StorageUse, Cluster]} */
    const answers = await Promise.all([get("/v1/storage", { signal }), get("/v1/cluster?recent=true", { signal })]);
    return { items: [answers] };
  });
  return [list.items.map(usage), h(More, { list })];
}
