/* SPDX-License-Identifier: Apache-2.0 */
/* common.h: everything that all commands share: options, messages, output, progress, main. */
#ifndef KMETA_COMMON_H
#define KMETA_COMMON_H

#include "common/command.h"
#include "common/hosts.h"
#include "common/option.h"
#include "common/output.h"
#include "common/progress.h"
#include "common/words.h"
#include "core/base/near.h"

#endif
