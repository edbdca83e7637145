# SPDX-License-Identifier: Apache-2.0
# help-page.awk: prints a page of docs/ for a terminal.
/^<!--/ { next }
{
	gsub(/\\_/, "_")
	print
}
