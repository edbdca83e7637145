/* SPDX-License-Identifier: Apache-2.0 */
/* common.h: everything that all commands share: options, messages, output, progress, main. */
#ifndef KMETA_COMMON_H
#define KMETA_COMMON_H

#include "common/command.h"
#include "common/input/hosts.h"
#include "common/options/option.h"
#include "common/options/words.h"
#include "common/output/output.h"
#include "common/output/progress.h"
#include "core/base/near.h"

#endif
