// Drives the dashboard in Chromium. Started by test/cluster/slow_dashboard.py, which owns the cluster:
// a line on standard output asks it to do something, and a line on standard input says that it is done.
// usage: dashboard.mjs SCENARIO URL TOKEN SCREENSHOT_FOLDER

import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import axe from "axe-core";
import { chromium } from "playwright-core";

const [scenario, url, token, screenshots] = process.argv.slice(2);
const input = createInterface({ input: process.stdin });
const answers = input[Symbol.asyncIterator]();
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
const page = await browser.newPage({ viewport: { width: 1280, height: 860 } });
const errors = [];
let loads = 0;
page.setDefaultTimeout(90000);
page.on("console", (line) => line.type() === "error" && errors.push(line.text()));
page.on("pageerror", (error) => errors.push(String(error)));
page.on("load", () => loads++);

async function ask(words) {
  console.log(words);
  return (await answers.next()).value;
}

/** Takes a screenshot, and fails on a serious accessibility finding or a page wider than the window. */
async function inspect(name) {
  await page.screenshot({ path: `${screenshots}/${name}.png` });
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ["violations"] }));
  const serious = violations.filter((finding) => ["serious", "critical"].includes(finding.impact));
  assert.deepEqual(
    serious.map((finding) => `${name}: ${finding.id}: ${finding.nodes[0].html}`),
    [],
  );
  assert.ok(
    await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
    `${name} overflows`,
  );
}

const master = page.locator('[data-group="default"] .master-name:not(.bad)');
const dialog = page.getByRole("dialog");

async function failover() {
  await page.goto(`${url}/#token=${token}`);
  const first = await master.textContent();
  assert.ok(!page.url().includes(token));
  await ask(`kill ${first}`);
  const second = await master.filter({ hasNotText: first }).textContent();
  await page
    .locator("#failovers details[open]", { hasText: `${first} → ${second}` })
    .locator(".bar")
    .first()
    .waitFor();
  await page.locator("#problems li").first().waitFor();
  await inspect("failover-light");
  await page.emulateMedia({ colorScheme: "dark" });
  await inspect("failover-dark");
  await page.setViewportSize({ width: 375, height: 740 });
  await inspect("phone");
  await page.setViewportSize({ width: 1280, height: 860 });
  await page.emulateMedia({ colorScheme: "light" });
  await ask("settle");

  // By keyboard alone.
  await page.keyboard.press("/");
  await page.keyboard.type("def");
  for (let tabs = 0; (await page.locator('[data-focus="group default"]:focus').count()) === 0; tabs++) {
    assert.ok(tabs < 10, "Tab does not reach the group");
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("Enter");
  await dialog.getByText("<img src=x onerror=alert(1)>").first().waitFor();
  await inspect("group");
  await dialog.getByRole("button", { name: `Move to ${first}` }).press("Enter");
  await dialog.getByRole("cell", { name: first, exact: true }).waitFor();
  assert.equal(await master.textContent(), second, "a preview changes nothing");
  await inspect("preview");
  await dialog.getByLabel("Reason").fill("<b>planned</b>");
  await page.keyboard.press("Enter");
  await master.filter({ hasText: first }).waitFor();
  await page.keyboard.press("Escape");
  await page.locator('[data-focus="group default"]:focus').waitFor();
  await page.locator("main").getByText("<b>planned</b>").first().waitFor();
  assert.equal(await page.locator("img, b").count(), 0, "text became markup");

  for (const [order, note, undo] of [
    ["Drain", "drained", "Undrain"],
    ["Start maintenance", "maintenance", "End maintenance"],
  ]) {
    const head = page.locator("th.node", { has: page.locator(`[data-focus="node ${second}"]`) });
    await head.getByRole("button").click();
    await dialog.getByRole("button", { name: order }).click();
    await dialog.locator("form button").click();
    await head.getByText(note).waitFor();
    await page.keyboard.press("Escape");
    await head.getByRole("button").click();
    await dialog.getByRole("button", { name: undo }).click();
    await head.getByText(note).waitFor({ state: "hidden" });
    await page.keyboard.press("Escape");
  }
  assert.deepEqual(errors, []);

  await ask("kill-others");
  await page.locator("#stale", { hasText: "may be out of date" }).waitFor();
  await page.locator("td.master-name", { hasText: /^none .* was the last$/ }).waitFor();
  await inspect("stale");
  assert.deepEqual(errors, []);
  await ask("kill-observer");
  await page.locator("#stale", { hasText: "does not answer" }).waitFor();
  assert.equal(loads, 1, "the page was loaded again");
}

/** A real status, multiplied to 200 groups on 20 nodes. */
async function large() {
  const status = await (await fetch(`${url}/v1/status`)).json();
  const [group, node] = [status.groups[0], status.nodes[0]];
  const nodes = Array.from({ length: 20 }, (_, index) => `node${index + 1}`);
  const replicas = [{ node: "node2", state: "following", synchronous: true, position: "1 5", lag: 4096 }];
  status.groups = Array.from({ length: 200 }, (_, index) => ({
    ...group,
    name: `group${index + 1}`,
    master: index === 150 ? null : nodes[index % 20],
    phase: index === 150 ? "Vacant" : "Promoted",
    replication: index === 0 ? { replicas } : null,
  }));
  const services = status.groups.map(({ name }) => ({ ...node.services[0], group: name, state: "Started" }));
  status.nodes = nodes.map((name) => ({ ...node, name, services }));
  await page.route("**/v1/status*", (route) => route.fulfill({ json: status }));
  await page.goto(url);
  await page.locator('#groups tr:first-child[data-group="group151"]').waitFor();
  assert.equal(await page.locator("#groups .chip").count(), 4000);
  await page.getByRole("img", { name: "Standby lag 4.1K" }).waitFor();
  await page.screenshot({ path: `${screenshots}/large.png` });
  await page.getByRole("searchbox").fill("group19");
  assert.equal(await page.locator("#groups tr").count(), 11);
  await inspect("large-filtered");
  await page.getByRole("button", { name: "Enter token" }).click();
  await dialog.getByLabel("Token").fill(token);
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Forget token" }).waitFor();
  assert.deepEqual(errors, []);
}

/** Another server on loopback plays a foreign site. Even with the token its page gets nothing. */
async function foreign() {
  await page.goto(await ask("other-site"));
  const outcomes = await page.evaluate(
    async ([api, secret]) => {
      const headers = { authorization: `Bearer ${secret}` };
      const calls = [fetch(`${api}/v1/status`), fetch(`${api}/v1/demote`, { method: "POST", headers })];
      return (await Promise.allSettled(calls)).map((outcome) => outcome.status);
    },
    [url, token],
  );
  assert.deepEqual(outcomes, ["rejected", "rejected"]);
}

try {
  await { failover, large, foreign }[scenario]();
} catch (error) {
  await page.screenshot({ path: `${screenshots}/failure.png` });
  console.error(errors);
  throw error;
} finally {
  await browser.close();
  input.close();
}
