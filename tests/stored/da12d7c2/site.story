    10.000 s  desk submits job 1 to front, a fax for supplier (a).
    10.224 s  front accepts job 1.
    20.000 s  desk submits job 2 to front, a fax for customer (a).
    20.224 s  front accepts job 2.
    20.225 s  front finds no idle line for job 2 and asks back (i, round 1).
    20.227 s  back reserves disk space and a line for front's job 2.
    20.227 s  back has an idle line and offers front a line for job 2 (j).
    20.235 s  front hands job 2 over to back via the LAN (k).
    20.246 s  back confirms to front that it has job 2 on disk (d).
    43.121 s  front starts sending job 1 to supplier (k).
    52.668 s  Page 1 of job 1 is confirmed at front.
    52.668 s  Job 1 is delivered after 42.7 s.
    53.136 s  back starts sending job 2 to customer (k).
    54.996 s  front tells desk that job 1 has been sent (m).
    62.682 s  Page 1 of job 2 is confirmed at back.
    62.682 s  Job 2 is delivered after 42.7 s.
    65.010 s  back tells front that job 2 has been sent (m).
    65.011 s  front acknowledges back's message about job 2 (y).
    65.011 s  front tells desk that job 2 has been sent (m).
   622.390 s  supplier starts sending job 3 to front, a fax for desk (a).
   631.937 s  Page 1 of job 3 is confirmed at front.
   631.937 s  front accepts job 3.
   634.265 s  front notifies desk that job 3 has been received (e).
   694.266 s  desk asks front for the image of job 3 (f).
   694.274 s  front sends desk the image of job 3 (a).
   694.498 s  Job 3 is delivered after 1 min 34 s.
