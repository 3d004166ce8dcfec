// The question before the user signs out.

import { signOut } from "../../store/session.js";
import { confirmed } from "../ui/dialog.js";
import { attempt } from "../ui/toast.js";

export async function askToSignOut() {
  const text = "Your drafts and unsent messages in this browser are deleted.";
  if (!await confirmed({ title: "Sign out?", text, action: "Sign out" })) return;
  await import("../../install/push.js").then(({ unsubscribe }) => unsubscribe(), () => {});
  await attempt(signOut());
}
