"""Prints made-up call records of 30 days. Usage: month.py FAXES_PER_WEEKDAY SEED"""

import datetime
import random
import sys

daily, draw = int(sys.argv[1]), random.Random(int(sys.argv[2]))
percent = dict(zip(range(7, 20), [2, 7, 12, 13, 12, 7, 8, 11, 11, 9, 5, 2, 1]))
print("start,direction,number,pages,duration,result")
for day in range(30):
    for hour, share in percent.items():
        rate = daily * share / 100 / 3600 * (1 if day % 7 < 5 else 0.1)
        second = draw.expovariate(rate)
        while second < 3600:
            at = datetime.datetime(2026, 3, 2, hour) + datetime.timedelta(day, int(second))
            pages = 1 + int(draw.expovariate(0.69))
            direction = "outgoing" if draw.random() < 0.4 else "incoming"
            number = f"+1{draw.randrange(201, 260)}55501{draw.randrange(100):02}"
            print(f"{at},{direction},{number},{pages},{20 + pages * draw.randrange(12, 36)},completed")
            second += draw.expovariate(rate)
