/* SPDX-License-Identifier: Apache-2.0 */
/*
 * html.c: writes the report as one HTML page without external parts. Names may be hostile, so all
 * text is escaped.
 */
#include <string.h>

#include "../common/output/cause.h"
#include "core/base/chars.h"
#include "core/base/sha.h"
#include "core/select/timestamp.h"
#include "report.h"

/* Limits that keep a page below 2 MB. */
enum { ROWS = 1200, EPISODES = 400, EPISODE_LINES = 800 };
enum { CELL = 600, WIDTH = 960, LEFT = 90, CHART = 90, LANE = 16, AXIS = 16 };

static const char style[] =
	":root{color-scheme:light dark;--e:#c62828;--w:#9c5d00;--n:#5b7fa6;--ok:#2e7d32;--line:#8884}"
	"@media screen and (prefers-color-scheme:dark){:root{--e:#ff8a80;--w:#d9a035;--ok:#4c9a51}}"
	"body{font:15px/1.45 system-ui,sans-serif;max-width:1000px;margin:1em auto;padding:0 1em}"
	"h1{font-size:1.25em;overflow-wrap:anywhere}"
	"h2{font-size:1.1em;margin:1.2em 0 .4em}h3{font-size:1em;margin:.6em 0 .2em}"
	"table{border-collapse:collapse;width:100%}"
	"th,td{text-align:left;vertical-align:top;padding:.2em .5em;border-bottom:1px solid var(--line)}"
	"td:nth-child(-n+2){white-space:nowrap;font-variant-numeric:tabular-nums}"
	"th button{font:inherit;font-weight:bold;border:0;background:none;color:inherit;cursor:pointer;padding:0}"
	".error{color:var(--e);font-weight:bold}.warning{color:var(--w)}"
	"svg{width:100%;height:auto;display:block}svg text{font-size:11px;fill:currentColor}"
	"svg rect{shape-rendering:crispEdges}.middle{text-anchor:middle}.end{text-anchor:end}"
	".f0{fill:var(--n)}.f1{fill:var(--w)}.f2{fill:var(--e)}.ok{fill:var(--ok)}"
	".stop{fill:var(--w)}.fence{fill:var(--e)}.axis{stroke:var(--line)}"
	".key{margin:0 0 .4em}.key svg{display:inline;width:.8em;margin:0 .3em 0 1em}"
	"details{border-bottom:1px solid var(--line);padding:.2em 0;overflow-wrap:anywhere}"
	"summary,details li{display:block;padding-left:var(--i);text-indent:calc(0px - var(--i))}"
	"summary{cursor:pointer;--i:calc(12em + 1rem)}details li{--i:12em}"
	"summary::before,time{display:inline-block;text-indent:0}"
	"summary::before{content:'\\25b8';width:1rem}[open]>summary::before{content:'\\25be'}"
	"time{min-width:12em;white-space:pre;font-variant-numeric:tabular-nums}"
	"details ul{margin:.3em 0;padding-left:2.1rem;font-size:.9em}"
	"h1 small{display:inline-block;font-weight:normal}h1,#verdict,#verdict+p{margin:.4rem 0}"
	"#verdict+p{font-size:.85em}"
	"#verdict{border-left:4px solid var(--n);padding-left:.8em;overflow-wrap:anywhere}"
	"@media screen{#problems{max-height:14em;overflow:auto}}"
	"td.what{overflow-wrap:anywhere}code{overflow-wrap:anywhere}.tools{display:none}"
	"@media print{@page{size:A4;margin:12mm}body{font-size:10px;max-width:none}.tools{display:none!important}"
	"tr{break-inside:avoid}}";

/* Filters and sorts the table of events. Without it the table is a plain one. */
static const char script[] =
	"'use strict';(()=>{const t=document.getElementById('events');if(!t)return;"
	"const b=t.tBodies[0],rows=[...b.rows],q=document.getElementById('q'),s=document.getElementById('s'),"
	"c=document.getElementById('count');document.querySelector('.tools').style.display='block';"
	"const f=()=>{const w=q.value.toLowerCase(),l=+s.value;let n=0;for(const r of rows){"
	"const ok=+r.dataset.s>=l&&(!w||r.textContent.toLowerCase().includes(w));r.hidden=!ok;n+=ok}"
	"c.textContent=n+' of '+rows.length};q.addEventListener('input',f);s.addEventListener('change',f);f();"
	"let last=-1,up=true;t.querySelectorAll('th').forEach((h,i)=>{const k=document.createElement('button');"
	"k.type='button';k.textContent=h.textContent;h.replaceChildren(k);k.addEventListener('click',()=>{"
	"up=last===i?!up:true;last=i;const v=r=>i===1?+r.dataset.o:i===2?-r.dataset.s:r.cells[i].textContent;"
	"rows.sort((x,y)=>{const a=v(x),d=v(y);return(a<d?-1:a>d?1:0)*(up?1:-1)});"
	"t.querySelectorAll('th').forEach(x=>x.removeAttribute('aria-sort'));"
	"h.setAttribute('aria-sort',up?'ascending':'descending');b.append(...rows)})})})();";

#define PUT(r, ...) kmeta_buffer_format(say_out(r), __VA_ARGS__)

/* ---- text ---- */

/* Writes up to CELL bytes of text, with a replacement for unprintable characters. */
static void page_bytes(struct report *r, struct kmeta_bytes text)
{
	const size_t start = say_out(r)->size;

	while (text.size) {
		const uint8_t *at = text.data;
		const int32_t c = utf8_take(&text);

		if (say_out(r)->size - start > CELL) {
			PUT(r, "...");
			return;
		}
		if (c == '<' || c == '>' || c == '&' || c == '"' || c == '\'')
			PUT(r, "&#%d;", c);
		else if (!char_is_harmless(c))
			PUT(r, "&#xfffd;");
		else
			kmeta_buffer_add(say_out(r), at, (size_t)(text.data - at));
	}
}

static void page_text(struct report *r, const char *text)
{
	page_bytes(r, (struct kmeta_bytes){ (const uint8_t *)text, strlen(text) });
}

static void page_made(struct report *r, struct kmeta_buffer *text)
{
	page_bytes(r, kmeta_buffer_bytes(text));
	say_out(r)->failed |= text->failed;
	kmeta_buffer_release(text);
}

/* A time needs no escapes. */
static struct time_text page_time(const struct report *r, int64_t time)
{
	return time_text_in(time, r->common.flags & KMETA_SHOW_UTC);
}

/* Writes 'sha256-...' of a part of the page, for the Content-Security-Policy. */
static void page_hash(struct report *r, const char *part)
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx state;

	sha256_init(&state);
	sha256_update(&state, strlen(part), (const uint8_t *)part);
	SHA_FINISH(sha256, &state, digest);
	PUT(r, "'sha256-");
	kmeta_base64(say_out(r), (struct kmeta_bytes){ digest, sizeof(digest) });
	PUT(r, "'");
}

/* Writes the cluster and the period, which tell the tabs and bookmarks of reports apart. */
static void page_title(struct report *r, const char *before_period, const char *after_period)
{
	const unsigned flags = r->common.flags | SHOW_FORMS;
	const char *id = "";

	for (size_t n = 0; !*id && n < r->log.nodes_count; n++)
		id = r->log.nodes[n].cluster_id;
	PUT(r, "What happened in %s", *id ? "cluster " : "");
	page_text(r, *id ? id : r->common.address);
	if (r->records)
		PUT(r, "%s%s to %s%s", before_period, form_time(r->first_time, flags).at,
		    form_time(r->last_time, flags).at, after_period);
}

static void page_head(struct report *r)
{
	PUT(r,
	    "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
	    "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; script-src ");
	page_hash(r, script);
	PUT(r, "; style-src ");
	page_hash(r, style);
	PUT(r, "; base-uri 'none'; form-action 'none'\">\n"
	       "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
	       "<title>");
	page_title(r, ", ", "");
	PUT(r, "</title>\n<style>%s</style></head><body><main>\n<h1>", style);
	page_title(r, " <small>", "</small>");
	PUT(r, "</h1>\n");
}

/* ---- the verdict and the cluster ---- */

static void page_row(struct report *r, const char *what, enum state_total total)
{
	PUT(r, "<tr><th scope=\"row\">%s</th><td>%s</td><td>%s</td></tr>\n", what,
	    count_text(r->before.of[total]).at, count_text(r->after.of[total]).at);
}

/* Writes the nodes, and which part of the log each has if there are several. */
static enum kmeta_status page_nodes(struct report *r, struct kmeta_finding *why)
{
	const struct story_log *log = &r->log;
	struct kmeta_buffer text = { 0 };
	const enum kmeta_status status = report_members(&text, r, why);

	page_made(r, &text);
	PUT(r, "<br>");
	for (size_t i = 0; i < log->nodes_count; i++) {
		const struct node_log *node = &log->nodes[i];

		if (node->id >= 0)
			PUT(r, "node %d ", node->id);
		PUT(r, "<code>");
		page_text(r, node->input->address);
		PUT(r, "</code> ");
		if (log->nodes_count > 1)
			report_node(&text, log, node);
		page_made(r, &text);
		PUT(r, "<br>");
	}
	return status;
}

static void page_verdict(struct report *r)
{
	struct kmeta_buffer verdict = { 0 };

	report_verdict(&verdict, r, " ");
	PUT(r, "<p id=\"verdict\">");
	page_made(r, &verdict);
	PUT(r, "</p>\n<p>");
	if (r->records)
		PUT(r, "offsets %lld to %lld, %s to %s<br>", (long long)r->first_offset,
		    (long long)r->last_offset, page_time(r, r->first_time).at,
		    page_time(r, r->last_time).at);
	report_amount(say_out(r), r);
	report_gaps(say_out(r), r);
	PUT(r, "</p>\n");
}

static enum kmeta_status page_cluster(struct report *r, struct kmeta_finding *why)
{
	enum kmeta_status status;

	PUT(r, "<h2>Cluster</h2>\n<p>");
	status = page_nodes(r, why);
	PUT(r, "</p>\n");
	PUT(r,
	    "<table><thead><tr><th></th><th scope=\"col\">before</th><th scope=\"col\">after</th>"
	    "</tr></thead><tbody>\n");
	page_row(r, "brokers", TOTAL_BROKERS);
	page_row(r, "brokers fenced", TOTAL_FENCED);
	page_row(r, "topics", TOTAL_TOPICS);
	page_row(r, "partitions", TOTAL_PARTITIONS);
	page_row(r, "partitions without a leader", TOTAL_LEADERLESS);
	page_row(r, "partitions whose leader is offline", TOTAL_OFFLINE);
	page_row(r, "partitions under-replicated", TOTAL_UNDER_REPLICATED);
	PUT(r, "</tbody></table>\n");
	return status;
}

/* ---- charts ---- */

static int64_t page_end(const struct report *r)
{
	return r->last_time > r->bins.start ? r->last_time
	       : r->bins.start == INT64_MAX ? r->bins.start
	                                    : r->bins.start + 1;
}

static double x_of(const struct report *r, int64_t time)
{
	const double width = (double)page_end(r) - (double)r->bins.start;
	const double share = width > 0 ? ((double)time - (double)r->bins.start) / width : 0;

	return (double)LEFT + (WIDTH - LEFT) * (share < 0 ? 0 : share > 1 ? 1 : share);
}

/* What a colour means. A list of them ends with class NULL. */
struct chart_key {
	const char *class, *meaning;
};

static const struct chart_key severity_key[] = {
	{ "f2", "error" }, { "f1", "warning" }, { "f0", "note" }, { 0 }
};
static const struct chart_key partition_key[] = { { "f2", "without leader" },
	                                          { "f1", "under-replicated" },
	                                          { 0 } };
static const struct chart_key broker_key[] = {
	{ "ok", "in service" }, { "stop", "shutting down" }, { "fence", "fenced" }, { 0 }
};
static const struct chart_key controller_key[] = { { "ok", "led" }, { 0 } };

static void begin_chart(struct report *r, const char *title, const struct chart_key *key,
                        int height)
{
	PUT(r, "<h2>%s</h2>\n<p class=\"key\">Key:", title);
	for (; key->class; key++)
		PUT(r,
		    "<svg viewBox=\"0 0 1 1\" aria-hidden=\"true\"><rect class=\"%s\" width=\"1\" height=\"1\"/></svg>%s",
		    key->class, key->meaning);
	PUT(r, "</p>\n<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">", WIDTH, height,
	    title);
}

/* Writes a time of day, or the date if the story is longer than a day. */
static void page_tick(struct report *r, int64_t time, int x, int y, const char *class)
{
	enum { DAY = 86400000, DATE = 10, DAY_TIME = 11, SECONDS = 8 };
	const bool is_short = kmeta_time_span(r->bins.start, page_end(r)) < DAY;
	const struct time_text text = page_time(r, time);

	if (strlen(text.at) >= DAY_TIME + SECONDS)
		PUT(r, "<text%s x=\"%d\" y=\"%d\">%.*s</text>", class, x, y,
		    is_short ? SECONDS : DATE, text.at + (is_short ? DAY_TIME : 0));
}

/* Draws the time axis below a chart of this height. */
static void page_axis(struct report *r, int height)
{
	const int64_t from = r->bins.start, to = page_end(r);

	PUT(r, "<line class=\"axis\" x1=\"%d\" x2=\"%d\" y1=\"%d\" y2=\"%d\"/>", LEFT, WIDTH,
	    height, height);
	page_tick(r, from, LEFT, height + AXIS - 4, "");
	page_tick(r, from / 2 + to / 2, (LEFT + WIDTH) / 2, height + AXIS - 4, " class=\"middle\"");
	page_tick(r, to, WIDTH, height + AXIS - 4, " class=\"end\"");
	PUT(r, "</svg>\n");
}

static int64_t sum_of(const struct bin *bin)
{
	return bin->events[KMETA_NOTE] + bin->events[KMETA_WARNING] + bin->events[KMETA_ERROR];
}

static int64_t bin_start(const struct report *r, size_t bin)
{
	return (int64_t)((uint64_t)r->bins.start + ((uint64_t)bin << r->bins.shift));
}

static double bin_width(const struct report *r)
{
	const double width = x_of(r, bin_start(r, 1)) - (double)LEFT;

	return width < 2 ? 2 : width;
}

/* Draws a bar that stands on "y", and returns its top. */
static double page_bar(struct report *r, int severity, double x, double y, int64_t count,
                       int64_t most)
{
	const double height = (double)count * (double)CHART / (double)most;

	if (count)
		PUT(r, "<rect class=\"f%d\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>",
		    severity, x, y - height, bin_width(r), height);
	return y - height;
}

static void page_bars(struct report *r)
{
	int64_t most = 1;

	for (size_t i = 0; i < BINS; i++)
		most = sum_of(&r->bins.at[i]) > most ? sum_of(&r->bins.at[i]) : most;
	begin_chart(r, "Events over time: errors, warnings, notes", severity_key, CHART + AXIS);
	PUT(r, "<text x=\"0\" y=\"12\">%s</text>", form_count(most, "event").at);
	for (size_t i = 0; i < BINS; i++) {
		const double x = x_of(r, bin_start(r, i));
		double y = CHART;

		for (int s = KMETA_ERROR; s >= KMETA_NOTE; s--)
			y = page_bar(r, s, x, y, r->bins.at[i].events[s], most);
	}
	page_axis(r, CHART);
}

/* Draws a lane for each kind of event, with the worst severity in each interval. */
static void page_kinds(struct report *r)
{
	static const struct {
		enum event_kind kind;
		const char *name;
	} rows[EVENT_KINDS] = {
		{ OF_CONTROLLERS, "controllers" }, { OF_BROKERS, "brokers" },
		{ OF_LEADERS, "leaders" },         { OF_ISRS, "ISRs" },
		{ OF_REPLICAS, "replicas" },       { OF_TOPICS, "topics" },
		{ OF_SETTINGS, "configs" },        { OF_OTHERS, "other" },
	};

	begin_chart(r, "Events over time by kind", severity_key, EVENT_KINDS * LANE + AXIS);
	for (int k = 0; k < EVENT_KINDS; k++) {
		const enum event_kind kind = rows[k].kind;

		PUT(r, "<text x=\"0\" y=\"%d\">%s</text>", k * LANE + LANE - 5, rows[k].name);
		for (size_t i = 0; i < BINS; i++)
			if (r->bins.at[i].worst[kind])
				PUT(r,
				    "<rect class=\"f%d\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>",
				    r->bins.at[i].worst[kind] - 1, x_of(r, bin_start(r, i)),
				    k * LANE, bin_width(r), LANE - 4);
	}
	page_axis(r, EVENT_KINDS * LANE);
}

/* Intervals without events keep the last value. */
static void page_counts(struct report *r)
{
	int64_t most = 1, leaderless = r->before.of[TOTAL_LEADERLESS].least,
		under = r->before.of[TOTAL_UNDER_REPLICATED].least;

	for (size_t i = 0; i < BINS; i++) {
		const struct bin *bin = &r->bins.at[i];

		most = bin->under_replicated > most ? bin->under_replicated : most;
		most = bin->leaderless > most ? bin->leaderless : most;
	}
	begin_chart(r, "Under-replicated and leaderless partitions over time", partition_key,
	            CHART + AXIS);
	PUT(r, "<text x=\"0\" y=\"12\">%s</text>", form_count(most, "partition").at);
	for (size_t i = 0; i < BINS; i++) {
		const struct bin *bin = &r->bins.at[i];
		const int64_t time = bin_start(r, i);

		if (time > page_end(r))
			break;
		leaderless = bin->is_set ? bin->leaderless : leaderless;
		under = bin->is_set ? bin->under_replicated : under;
		page_bar(r, KMETA_WARNING, x_of(r, time), CHART, under, most);
		page_bar(r, KMETA_ERROR, x_of(r, time), CHART, leaderless, most);
	}
	page_axis(r, CHART);
}

/* Makes rectangles overlap, or rounding would leave gaps between them. */
#define OVERLAP 0.6

static void page_lane(struct report *r, const struct lane *lane, int y, const char *of_service)
{
	static const char *const classes[] = { "", "ok", "stop", "fence" };
	static const char *const words[] = { "gone", "in service", "shutting down", "fenced" };

	PUT(r, "<text x=\"0\" y=\"%d\">%d</text>", y + LANE - 5, lane->node);
	for (size_t i = 0; i < lane->count; i++) {
		const double x = x_of(r, lane->at[i].time),
			     end = i + 1 < lane->count ? x_of(r, lane->at[i + 1].time)
		                                       : (double)WIDTH;
		const enum lane_state state = lane->at[i].state;

		if (state == LANE_GONE)
			continue;
		PUT(r,
		    "<rect class=\"%s\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"><title>%d %s from %s</title></rect>",
		    classes[state], x, y, (end - x < 1 ? 1 : end - x) + OVERLAP, LANE - 4,
		    lane->node, state == LANE_IN_SERVICE ? of_service : words[state],
		    page_time(r, lane->at[i].time).at);
	}
}

static void page_lanes(struct report *r, const struct lanes *lanes, const char *title,
                       const struct chart_key *key)
{
	if (!lanes->count)
		return;
	begin_chart(r, title, key, (int)lanes->count * LANE + AXIS);
	for (size_t i = 0; i < lanes->count; i++)
		page_lane(r, &lanes->at[i], (int)i * LANE, key->meaning);
	page_axis(r, (int)lanes->count * LANE);
	if (lanes->left_out)
		PUT(r, "<p>%lld more changes are not drawn.</p>\n", (long long)lanes->left_out);
}

/* ---- tables ---- */

static void page_lines(struct report *r, const struct event_lines *lines, size_t most)
{
	int64_t left_out = lines->dropped;

	PUT(r, "<ul>");
	for (size_t i = 0; i < lines->count; i++) {
		struct kmeta_buffer text = { 0 };

		left_out += i < most ? 0 : lines->at[i].count;
		if (i >= most)
			continue;
		line_put(&text, &lines->at[i], SHOW_FORMS);
		PUT(r, "<li><time>%s </time>@%lld ",
		    form_time(lines->at[i].event.first_time, r->common.flags | SHOW_FORMS).at,
		    (long long)lines->at[i].event.first_offset);
		page_made(r, &text);
		PUT(r, "</li>\n");
	}
	if (left_out)
		PUT(r, "<li>%lld more events are not shown.</li>", (long long)left_out);
	PUT(r, "</ul>");
}

static void page_episode(struct report *r, const struct episode *e, size_t most_lines)
{
	const struct form_text span = episode_duration(e);

	PUT(r, "<details><summary><time>%s </time><span class=\"%s\">",
	    e->is_routine ? "routine:" : form_time(e->first_time, r->common.flags | SHOW_FORMS).at,
	    kmeta_severity_name(e->severity));
	page_bytes(r, kmeta_buffer_bytes(&e->text));
	PUT(r, "</span>");
	if (*span.at)
		PUT(r, " (%s)", span.at);
	PUT(r, "</summary>\n");
	page_lines(r, &e->lines, most_lines);
	PUT(r, "</details>\n");
}

static void page_episodes(struct report *r, bool are_incidents, size_t count)
{
	size_t shown = 0;

	for (size_t n = 0; n < count; n++) {
		const struct episode *e = episodes_at(r->episodes, n);

		if (e->is_left_out || (e->is_incident && !e->is_routine) != are_incidents)
			continue;
		if (!shown++)
			PUT(r, "<h3>%s</h3>\n",
			    are_incidents ? "Incidents" : "Changes and routine");
		page_episode(r, e, EPISODE_LINES / count);
	}
}

/* Incidents come first, since days of changes may precede them. */
static void page_summary(struct report *r)
{
	const size_t left_out = episodes_limit(r->episodes, EPISODES);
	size_t count = 0;

	while (episodes_at(r->episodes, count))
		count++;
	PUT(r, "<h2 id=\"summary\">Summary</h2>\n");
	page_episodes(r, true, count);
	page_episodes(r, false, count);
	if (left_out)
		PUT(r, "<p>%zu more lines are not shown.</p>\n", left_out);
}

static void page_events(struct report *r)
{
	size_t of[KMETA_ERROR + 1] = { 0 }, shown = 0;
	int64_t left_out = r->lines.dropped;
	enum kmeta_severity least = KMETA_NOTE;

	for (size_t i = 0; i < r->lines.count; i++)
		of[r->lines.at[i].event.severity]++;
	if (r->lines.count > ROWS)
		least = of[KMETA_ERROR] + of[KMETA_WARNING] <= ROWS ? KMETA_WARNING : KMETA_ERROR;
	PUT(r,
	    "<h2 id=\"all\">Events</h2>\n"
	    "<p class=\"tools\"><label>Filter <input id=\"q\" type=\"search\"></label> "
	    "<label>Lowest severity <select id=\"s\"><option value=\"0\">notes</option><option value=\"1\">warnings"
	    "</option><option value=\"2\">errors</option></select></label> "
	    "<output id=\"count\"></output></p>\n"
	    "<table id=\"events\"><thead><tr><th scope=\"col\">Time</th><th scope=\"col\">Offset</th>"
	    "<th scope=\"col\">Severity</th><th scope=\"col\">What happened</th></tr></thead><tbody>\n");
	for (size_t i = 0; i < r->lines.count; i++) {
		const struct event_line *line = &r->lines.at[i];
		const enum kmeta_severity severity = line->event.severity;
		struct kmeta_buffer text = { 0 };

		if (severity < least || shown == ROWS) {
			left_out += line->count;
			continue;
		}
		PUT(r, "<tr data-s=\"%d\" data-o=\"%lld\"><td>%s", severity,
		    (long long)line->event.first_offset, page_time(r, line->event.first_time).at);
		PUT(r, "</td><td>%lld</td><td class=\"%s\">%s</td><td class=\"what\">",
		    (long long)line->event.first_offset, kmeta_severity_name(severity),
		    kmeta_severity_name(severity));
		line_put(&text, line, r->common.flags | SHOW_FORMS);
		page_made(r, &text);
		PUT(r, "</td></tr>\n");
		shown++;
	}
	PUT(r, "</tbody></table>\n");
	if (left_out)
		PUT(r, "<p>%lld more events of equal or lower severity are not shown.</p>\n",
		    (long long)left_out);
}

static void page_downtime(struct report *r, enum kmeta_downtime_kind kind, const char *title)
{
	struct kmeta_downtime d;

	kmeta_story_downtime(r->story, kind, &d);
	if (!d.partitions)
		return;
	PUT(r, "<h2>%s</h2>\n<p>", title);
	count_put(say_out(r), report_down_count(r, kind, d.partitions), "partition", "partitions");
	PUT(r,
	    ", %s at the end</p>\n<table><thead><tr>"
	    "<th scope=\"col\">Partition</th><th scope=\"col\">How long</th></tr></thead><tbody>\n",
	    count_text(r->after.of[report_total_of(kind)]).at);
	for (size_t i = 0; i < d.worst_count; i++) {
		struct kmeta_buffer text = { 0 };

		PUT(r, "<tr><td>");
		kmeta_topic_text(&text, &(struct kmeta_topic_count){ .name = d.worst[i].name });
		page_made(r, &text);
		PUT(r, "/%d</td><td>", d.worst[i].partition);
		report_down(&text, &d.worst[i], episodes_doubt(r->episodes, kind, &d.worst[i]),
		            SHOW_FORMS);
		page_made(r, &text);
		PUT(r, "</td></tr>\n");
	}
	PUT(r, "</tbody></table>\n");
}

static void page_settings(struct report *r)
{
	const size_t count = r->settings_count < SETTINGS_KEPT ? r->settings_count : SETTINGS_KEPT;

	if (!r->has_bad || !count)
		return;
	PUT(r, "<h2>Configs changed before the first error</h2>\n<ul>\n");
	for (size_t i = 0; i < count; i++) {
		const struct setting *s =
			&r->settings[(r->settings_count - count + i) % SETTINGS_KEPT];

		PUT(r, "<li>%s @%lld <code>", page_time(r, s->time).at, (long long)s->offset);
		page_text(r, s->about);
		PUT(r, " ");
		page_text(r, s->detail);
		PUT(r, "</code></li>\n");
	}
	PUT(r, "</ul>\n");
}

static void page_cause(struct report *r, const struct kmeta_problem_cause *cause)
{
	struct kmeta_buffer text = { 0 };

	cause_put(&text, cause, r->common.flags & ~(unsigned)KMETA_SHOW_COLOR);
	PUT(r, "<tr><td class=\"%s\">%s</td><td>", kmeta_severity_name(cause->severity),
	    kmeta_severity_name(cause->severity));
	page_text(r, cause->name);
	PUT(r, "</td><td class=\"what\">");
	page_made(r, &text);
	PUT(r, "</td></tr>\n");
}

/* A long list scrolls, so that the chart and the first incidents stay on the first screen. */
static enum kmeta_status page_problems(struct report *r, struct kmeta_finding *why)
{
	struct kmeta_causes *causes = NULL;
	const enum kmeta_status status = report_causes(r, &causes, why);
	size_t count = 0;

	PUT(r, "<h2>Problems at the end</h2>\n<div id=\"problems\">");
	for (size_t n = 0; kmeta_causes_at(causes, n); n++) {
		const struct kmeta_problem_cause *cause = cause_in_text(kmeta_causes_at(causes, n));

		if (!cause)
			continue;
		if (!count++)
			PUT(r,
			    "<table><thead><tr><th scope=\"col\">Severity</th>"
			    "<th scope=\"col\">Cause</th><th scope=\"col\">What</th></tr></thead><tbody>\n");
		page_cause(r, cause);
	}
	kmeta_causes_free(causes);
	if (count)
		PUT(r, "</tbody></table>");
	else
		PUT(r, "%s", status == KMETA_OK ? report_no_problems(r) : "not checked");
	PUT(r, "</div>\n");
	return status;
}

enum kmeta_status report_html(struct report *r, struct kmeta_finding *why)
{
	enum kmeta_status status;

	page_head(r);
	page_verdict(r);
	status = page_problems(r, why);
	if (r->bins.is_begun)
		page_bars(r);
	page_summary(r);
	if (status == KMETA_OK)
		status = page_cluster(r, why);
	if (r->bins.is_begun) {
		lanes_sort(&r->brokers);
		lanes_sort(&r->controllers);
		page_kinds(r);
		page_counts(r);
		page_lanes(r, &r->brokers, "Brokers", broker_key);
		page_lanes(r, &r->controllers, "Active controllers", controller_key);
	}
	if (r->has_events)
		page_events(r);
	page_settings(r);
	page_downtime(r, KMETA_DOWNTIME_LEADERLESS, "Without leader");
	page_downtime(r, KMETA_DOWNTIME_UNDER_MIN_ISR, "Below min.insync.replicas");
	PUT(r, "</main><script>%s</script></body></html>\n", script);
	return status;
}
